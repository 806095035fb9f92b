package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.facts.Serving;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides what a new standby takes from the master's own configuration files. */
public final class Inheritance {
  /** What initdb and Debian's pg_createcluster write, which nobody has chosen. */
  private static final Pattern UNCHOSEN =
      Pattern.compile(
          "(?i)\\s*(max_connections = 100|shared_buffers = 128MB|max_wal_size = 1GB"
              + "|min_wal_size = 80MB|ssl = on|ssl_(cert|key)_file = '.*ssl-cert-snakeoil\\.\\w+'"
              + "|log_line_prefix = '%m \\[%p] %q%u@%d '"
              + "|((log_)?timezone|datestyle|lc_\\w+|default_text_search_config) = '[^']*')"
              + "\\s*(#.*)?");

  private static final Pattern PACKAGE_RULE =
      Pattern.compile(
          "local all (all|postgres) (peer|trust)|host all all (127\\.0\\.0\\.1/32|::1/128) \\S+");

  /** The other methods, and the files that a rule names, may be missing on the new machine. */
  private static final Pattern PORTABLE_RULE =
      Pattern.compile(
          "(local|host|hostssl|hostnossl) [^@\\\\]* "
              + "(trust|reject|scram-sha-256|md5|password|peer|ident|cert)"
              + "( (map|clientcert|clientname)=\\S+)*");

  private Inheritance() {}

  /** The names that somebody has set in this postgresql.conf. */
  public static Set<String> chosen(String file) {
    return Set.copyOf(
        Text.lines(file).stream()
            .filter(line -> !UNCHOSEN.matcher(line).matches())
            .map(SettingsText::nameIn)
            .toList());
  }

  /** Each setting takes the place of its line or its comment, where a user would look for it. */
  public static String withSettings(String file, Map<String, String> settings) {
    List<String> lines = new ArrayList<>(Text.lines(file));
    settings.forEach((name, value) -> {
      String line = SettingsText.line(name, value) + " # as on the master";
      int place = lastMatch(lines, "(?i)\\s*" + Pattern.quote(name) + "\\s*=.*");
      if (place < 0) {
        place = lastMatch(lines, "(?i)#" + Pattern.quote(name) + " =.*");
      }
      if (place < 0) {
        lines.add(line);
      } else if (!lines.get(place).matches("[^#]*= '?" + Pattern.quote(value) + "'?\\s*(#.*)?")) {
        lines.set(place, line);
      }
    });
    return Text.ofLines(lines);
  }

  private static int lastMatch(List<String> lines, String pattern) {
    int place = lines.size() - 1;
    while (place >= 0 && !lines.get(place).matches(pattern)) {
      place--;
    }
    return place;
  }

  /**
   * The node's own rules in this pg_hba.conf. Only all of them together are safe to pass on.
   *
   * @param server what the server says about that file
   */
  public static List<String> portableRules(String file, Serving server) {
    List<String> rules = Text.lines(AccessRules.own(file));
    boolean parsed = server.all("unparsed").isEmpty();
    return parsed && rules.stream().allMatch(PORTABLE_RULE.asMatchPredicate()) ? rules : List.of();
  }

  /** Whether a server of that user starts with a private key that has this owner and mode. */
  public static boolean startsWithKey(int user, int owner, int mode) {
    return owner == user ? (mode & 0077) == 0 : owner == 0 && (mode & 0037) == 0;
  }

  /** Whether it has no more than the package's rules for the machine itself. */
  public static boolean hasNoOwnRules(String file) {
    return Text.lines(AccessRules.own(file)).stream().allMatch(PACKAGE_RULE.asMatchPredicate());
  }

  /** The master's rules take the place of the package's, and koi's own login stays. */
  public static String withRules(String file, List<String> masters, String user) {
    if (masters.isEmpty() || masters.equals(Text.lines(AccessRules.own(file)))) {
      return file;
    }
    List<String> lines = new ArrayList<>();
    for (String line : Text.lines(file)) {
      lines.add(AccessRules.own(line + "\n").isEmpty() ? line : "#" + line);
    }
    lines.add("# As on the master:");
    if (!masters.getFirst().equals("local all " + user + " peer")) {
      lines.add("local all \"" + user + "\" peer");
    }
    lines.addAll(masters);
    return Text.ofLines(lines);
  }
}
