package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The options of one repository, without the prefix {@code repoN-}. pgBackRest itself names its
 * repositories only after it has read them all, and one of them may hang.
 */
public record RepositoryOptions(Map<String, String> values) {
  private static final Pattern OPTION = Pattern.compile("repo(\\d{0,3})-(.+)");
  private static final String VARIABLE = "PGBACKREST_";

  /** By their numbers. The stanza's section overrides the global one, and the environment both. */
  public static SortedMap<Long, RepositoryOptions> parse(
      String config, String stanza, Map<String, String> environment) {
    Map<String, String> options = new TreeMap<>();
    for (String wanted : List.of("[global]", "[" + stanza + "]")) {
      String section = "";
      for (String line : Text.lines(config)) {
        if (line.strip().startsWith("[")) {
          section = line.strip();
        } else if (section.equals(wanted)) {
          options.put(Text.before(line, "=").strip(), Text.after(line, "=").strip());
        }
      }
    }
    environment.forEach((name, value) -> {
      if (name.startsWith(VARIABLE)) {
        options.put(Text.after(name, VARIABLE).toLowerCase(Locale.ROOT).replace('_', '-'), value);
      }
    });
    SortedMap<Long, RepositoryOptions> all = new TreeMap<>();
    options.forEach((name, value) -> {
      Matcher parts = OPTION.matcher(name);
      if (parts.matches()) {
        long key = parts.group(1).isEmpty() ? 1 : Long.parseLong(parts.group(1));
        all.computeIfAbsent(key, _ -> new RepositoryOptions(new TreeMap<>()))
            .values
            .put(parts.group(2), value);
      }
    });
    if (all.isEmpty()) {
      all.put(1L, new RepositoryOptions(Map.of()));
    }
    return all;
  }

  public boolean hasHost() {
    return values.containsKey("host");
  }

  /** Empty unless it is a folder of this machine. */
  public Optional<String> folder() {
    return !hasHost() && List.of("posix", "cifs").contains(values.getOrDefault("type", "posix"))
        ? Optional.of(values.getOrDefault("path", "/var/lib/pgbackrest"))
        : Optional.empty();
  }
}
