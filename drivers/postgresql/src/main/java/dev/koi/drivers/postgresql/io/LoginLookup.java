package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.Checksums;
import dev.koi.drivers.postgresql.plan.Pooler;
import java.util.HexFormat;

/** The role and the functions from which the template's poolers get logins and access rules. */
public record LoginLookup(Instance pg) {

  /** Creates them on a primary, or restores what has changed. */
  public void restore() {
    String password = Disk.firstLine(pg.serviceFile("secrets/pooler"));
    if (password.isEmpty()) {
      throw new Failure("The password in " + pg.serviceFile("secrets/pooler") + " is missing.");
    }
    String verifier = ScramVerifier.of(password);
    // Each check has this digest in its statements. Without the salt, it confirms no guess.
    byte[] digest = Checksums.sha256().digest(verifier.getBytes(UTF_8));
    Psql.answer(
        sql()
            .withEnvironment("KOI_VERIFIER", verifier)
            .set("verifier_digest", HexFormat.of().formatHex(digest))
            .set("rules", Psql.script("pooler-rules"))
            .set("subnets", String.join(" ", Interfaces.subnets()))
            .runScript("pooler-lookup"));
  }

  /** Removes them from a primary whose service no longer has such poolers. */
  public void removeIfUnused() {
    if (!Pooler.anyManaged(pg.call()) && Disk.hasContent(pg.serviceFile("secrets/pooler"))) {
      sql().runScript("pooler-removal").orFail("Cannot drop the role " + Pooler.ROLE + ".");
    }
  }

  private Psql sql() {
    return new Server(pg).sql().within(20);
  }
}
