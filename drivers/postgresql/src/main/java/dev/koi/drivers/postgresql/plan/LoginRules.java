package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Finding;
import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides whether the applications can log in at a master, at which koi's own user still can. */
public final class LoginRules {
  private static final String LOCKED_OUT = "POSTGRESQL_CLIENTS_LOCKED_OUT";
  private static final Pattern WITH_PORT = Pattern.compile("\\[?(.*?)]?(?::(\\d{1,5}))?");

  private LoginRules() {}

  /**
   * Takes the rows of logins.sql.
   *
   * @param answers whether a host accepts a connection at a port
   */
  public static List<Finding> findings(
      String node, List<String> rows, BiPredicate<String, Integer> answers) {
    List<Finding> findings = new ArrayList<>();
    if (rows.contains("closed")) {
      findings.add(
          Finding.problem(
              LOCKED_OUT,
              "None of your databases accepts a login and a write",
              "undo ALLOW_CONNECTIONS false, CONNECTION LIMIT 0 or default_transaction_read_only"
                  + " with ALTER DATABASE; to keep it read-only, set that for its roles instead"));
    }
    List<String> clients = ofKind("rejected ", rows);
    if (!clients.isEmpty()) {
      findings.add(
          Finding.problem(
              LOCKED_OUT,
              "pg_hba.conf on %s rejects a client that is still connected: %s"
                  .formatted(node, describe(clients)),
              "correct `clients`, `tls` or the rules; if that is meant, end its sessions"));
    }
    ofKind("ldap ", rows).stream()
        .filter(row -> !anyAnswers(row, answers))
        .findFirst()
        .map(row ->
            Finding.problem(
                LOCKED_OUT,
                "pg_hba.conf on %s checks logins at the LDAP server %s, which does not answer"
                    .formatted(node, Text.after(row, " ")),
                "repair that server or the way to it, or correct the rule"))
        .ifPresent(findings::add);
    return findings;
  }

  /** Names the first of some clients. */
  public static String describe(List<String> clients) {
    String more = clients.size() > 1 ? ", and " + (clients.size() - 1) + " more" : "";
    return "the user " + clients.getFirst() + more;
  }

  /** The rest of each row that begins with this word. */
  public static List<String> ofKind(String word, List<String> rows) {
    return rows.stream()
        .filter(row -> row.startsWith(word))
        .map(row -> row.substring(word.length()))
        .toList();
  }

  /**
   * A row has the rule's possible ports and its servers, each of which may have a port of its own.
   */
  private static boolean anyAnswers(String row, BiPredicate<String, Integer> answers) {
    for (String server : Text.after(row, " ").strip().split("[ ,]+", -1)) {
      Matcher parts = WITH_PORT.matcher(server);
      if (parts.matches()) {
        String ports = parts.group(2) == null ? Text.before(row, " ") : parts.group(2);
        if (Stream.of(ports.split(","))
            .anyMatch(port -> answers.test(parts.group(1), Integer.valueOf(port)))) {
          return true;
        }
      }
    }
    return false;
  }
}
