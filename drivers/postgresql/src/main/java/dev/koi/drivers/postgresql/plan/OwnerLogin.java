package dev.koi.drivers.postgresql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.postgresql.facts.Messages;
import java.util.List;
import java.util.Optional;

/** Judges the names of a declared database, and a failed login of its owner from this node. */
public final class OwnerLogin {
  private static final int MAX_NAME_BYTES = 63;

  /** What a failed login says about the applications, whose addresses are others. */
  public enum Outcome {
    /** They are refused too. */
    REFUSED,
    /** A rule rejects this address. */
    REJECTED_HERE,
    /** Nothing: no rule asks this address for a password, or no connection is free. */
    INCONCLUSIVE,
    /** The server has not answered at this address, or it stops. */
    UNREACHED
  }

  private OwnerLogin() {}

  /** Takes psql's errors. After a refusal with TLS, they also have that of an attempt without. */
  public static Outcome outcome(String errors) {
    String first = Text.before(errors, "\n");
    if (errors.contains("password authentication failed")) {
      return Outcome.REFUSED;
    }
    if (first.contains("pg_hba.conf rejects connection")) {
      return Outcome.REJECTED_HERE;
    }
    if (Messages.isOutOfConnections(first)
        || Text.containsAny(
            first,
            "no pg_hba.conf entry",
            "Ident authentication failed",
            "GSSAPI",
            "client certificate")) {
      return Outcome.INCONCLUSIVE;
    }
    return Messages.isFromServer(errors) && !Messages.isMastersOwnProblem(errors)
        ? Outcome.REFUSED
        : Outcome.UNREACHED;
  }

  public static Optional<String> nameRefusal(DeclaredDatabase declared) {
    String tooLong = "is longer than PostgreSQL's " + MAX_NAME_BYTES + " bytes";
    String owner = declared.owner();
    if (declared.name().getBytes(UTF_8).length > MAX_NAME_BYTES) {
      return Optional.of(declared.badName(tooLong));
    }
    if (List.of("postgres", "template0", "template1").contains(declared.name())) {
      return Optional.of(declared.badName("is one of PostgreSQL's own databases"));
    }
    if (owner.getBytes(UTF_8).length > MAX_NAME_BYTES) {
      return Optional.of(declared.badOwner(tooLong));
    }
    return owner.startsWith("pg_") || List.of("postgres", "public", "none").contains(owner)
        ? Optional.of(declared.badOwner("is a name that PostgreSQL reserves"))
        : Optional.empty();
  }
}
