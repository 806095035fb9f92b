package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * koi's lines in pg_hba.conf, which end in {@code # koi}. All texts have one character for each
 * byte.
 *
 * @param serviceRules the service's own pg_hba.conf; null if it has none
 */
public record AccessRules(Invocation call, String user, @Nullable String serviceRules) {
  private static final String MARK = " # koi";
  private static final String ROLE = Parameters.REPLICATION_ROLE;
  private static final Pattern REPLICATION =
      Pattern.compile("(?md)^host(ssl)? replication,postgres " + ROLE + " .* # koi$");

  /** Replication is first, so that no other rule hides it. */
  public List<String> first() {
    List<String> rules = new ArrayList<>();
    String kind = call.has("TLS_CA") ? "hostssl" : "host";
    for (String network : Text.words(call.get("PEER_NETWORKS", "samenet"))) {
      rules.add(kind + " replication,postgres " + ROLE + " " + network + " scram-sha-256");
    }
    rules.add("host replication,all " + ROLE + " all reject");
    if (Pooler.anyManaged(call)) {
      for (String network : Text.words(call.get("PEER_NETWORKS", "samenet"))) {
        rules.add(kind + " postgres " + Pooler.ROLE + " " + network + " scram-sha-256");
      }
      rules.add("host all " + Pooler.ROLE + " all reject");
    }
    // koi's own roles come before it, so that they get in while a server has no certificate yet.
    if (requiresTls()) {
      rules.add("hostnossl replication,all all all reject");
    }
    if (serviceRules != null) {
      rules.add("local all \"" + user + "\" peer");
      String joined =
          (serviceRules + "\n")
              .replaceFirst("^\\xEF\\xBB\\xBF", "")
              .replace("\r\n", "\n")
              .replace("\\\n", "");
      Text.lines(joined).stream()
          .filter(rule -> !rule.isBlank() && !rule.strip().startsWith("#"))
          .forEach(rules::add);
    }
    return rules;
  }

  private boolean requiresTls() {
    return TlsMode.of(call) == TlsMode.REQUIRE;
  }

  /** At the end, the administrator's rules win. The service's own rules replace the default. */
  private List<String> last() {
    return Text.words(call.get("CLIENT_NETWORKS", serviceRules == null ? "samenet" : "")).stream()
        .map(network ->
            (requiresTls() ? "hostssl" : "host") + " all all " + network + " scram-sha-256")
        .toList();
  }

  /** The file with koi's lines brought up to date. */
  public String applyTo(String file) {
    List<String> lines = new ArrayList<>();
    first().forEach(rule -> lines.add(rule + MARK));
    Text.lines(file).stream().filter(line -> !line.endsWith(MARK)).forEach(lines::add);
    last().forEach(rule -> lines.add(rule + MARK));
    return Text.ofLines(lines);
  }

  /** koi's lines that are the same on all nodes. */
  public static String shared(String file) {
    return Text.ofLines(
        Text.lines(file).stream()
            .filter(line -> line.endsWith(MARK) && !NodeRules.isNodeRule(line))
            .toList());
  }

  public static boolean admitsStandbys(String file) {
    return REPLICATION.matcher(file).find();
  }

  /**
   * The rules that nodes compare: not koi's, nor those for replication, which often name the other
   * nodes.
   */
  public static String own(String file) {
    return Text.ofLines(
        Text.lines(file).stream()
            .filter(line -> !line.endsWith(MARK))
            .map(line -> Text.words(Text.before(Text.before(line, "#"), "\r")))
            .filter(words ->
                words.size() == 1 || (words.size() > 1 && !words.get(1).equals("replication")))
            .map(words -> String.join(" ", words))
            .toList());
  }

  /**
   * The file for a server that leaves koi: without the marks, and without admitting koi's standbys.
   */
  public static String handedBack(String file) {
    return Text.ofLines(
        Text.lines(file).stream()
            .filter(line ->
                !(line.contains(" " + ROLE + " ")
                    && (line.endsWith(" scram-sha-256" + MARK) || NodeRules.isNodeRule(line))))
            .map(line ->
                line.endsWith(MARK) ? line.substring(0, line.length() - MARK.length()) : line)
            .toList());
  }
}
