package dev.koi.config;

import dev.koi.config.info.Entry;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports unknown sections and keys, and tells slips from names that belong to somebody else. */
final class UnknownNames {

  private static final Pattern ASSIGNMENT = Pattern.compile("([\\w.]+)[=:].*", Pattern.DOTALL);

  private final Problems problems;

  UnknownNames(Problems problems) {
    this.problems = problems;
  }

  /** An entry outside of all sections. */
  void topLevel(Entry entry) {
    if (!entry.section()) {
      key("", entry);
      return;
    }
    String text = "unknown section '" + entry.key() + "': ignored";
    String close = Settings.closestSection(entry.key()).orElse(null);
    String meant = close == null ? sectionOfKeys(entry) : close;
    if (Settings.GROUP.equals(close) || looksLikeGroup(entry)) {
      report(entry, Suspicion.GROUP_SLIP, text + "; did you mean group? Write group NAME { ... }");
    } else if (entry.children().stream().anyMatch(UnknownNames::isGroup)) {
      report(entry, Suspicion.GROUP_SLIP, text + ", and so are the groups in it");
    } else if (meant == null) {
      report(entry, Suspicion.POSSIBLE, text);
    } else {
      boolean slip =
          entry.children().isEmpty()
              || entry.children().stream().anyMatch(each -> closeKey(meant, each.key()) != null);
      report(
          entry,
          slip ? Suspicion.SLIP : Suspicion.POSSIBLE,
          text + "; did you mean " + meant + "?");
    }
  }

  /**
   * An entry that its section does not have.
   *
   * @param section empty outside of all sections
   */
  void key(String section, Entry entry) {
    Matcher assignment = ASSIGNMENT.matcher(entry.key());
    boolean assigned = assignment.matches();
    String key = assigned ? assignment.group(1) : entry.key();
    // What follows the sign may be a password.
    String shown = assigned ? entry.key().substring(0, key.length() + 1) : key;
    String text =
        section.isEmpty()
            ? "unknown key '" + shown + "' outside of all sections: ignored"
            : "unknown key '" + section + "." + shown + "': ignored";
    boolean ofGroup =
        section.equals(Settings.GROUP)
            || (section.isEmpty() && Settings.find(Settings.GROUP, key).isPresent());
    Suspicion slip = ofGroup ? Suspicion.GROUP_SLIP : Suspicion.SLIP;
    Optional<String> meant = Settings.closest(section, key);
    if (entry.section() && Settings.isSection(key)) {
      String why = "; " + key + " is a section of its own, so a '}' is missing before it";
      report(entry, isGroup(entry) ? Suspicion.GROUP_SLIP : slip, text + why);
    } else if (key.equals("include")) {
      report(entry, Suspicion.GROUP_SLIP, text + "; did you mean #include?");
    } else if (key.startsWith("#")) {
      report(entry, Suspicion.POSSIBLE, text + "; after other text, a comment begins with ';'");
    } else if (assigned && meant.isPresent()) {
      report(entry, slip, text + "; write `" + key + " VALUE`, with a space only");
    } else if (section.equals("fence") && entry.section()) {
      String word = Closest.to(key, Stream.of("node", "defaults")).orElse("node " + key);
      report(entry, slip, text + "; did you mean " + word + "?");
    } else {
      boolean likely =
          closeKey(section, key) != null
              || Settings.ALL.stream().anyMatch(s -> s.isCalled(key) || s.name().equals(key))
              || (section.isEmpty() && "".equals(entry.value()));
      report(
          entry,
          likely ? slip : Suspicion.POSSIBLE,
          text + meant.map(name -> "; did you mean " + name + "?").orElse(""));
    }
  }

  private static boolean isGroup(Entry entry) {
    return entry.section() && entry.key().equals(Settings.GROUP);
  }

  /** Such as {@code groupdb { ... }}, or {@code resource db { prefer a }}. */
  private static boolean looksLikeGroup(Entry entry) {
    boolean named = !"".equals(entry.value());
    return entry.key().toLowerCase(Locale.ROOT).startsWith(Settings.GROUP)
        || (named && entry.children().stream().anyMatch(each -> has(Settings.GROUP, each)));
  }

  /** The section that has all its keys. A single key, such as {@code port}, proves nothing. */
  private static @Nullable String sectionOfKeys(Entry entry) {
    List<Entry> keys = entry.children();
    return Settings.SECTIONS.stream()
        .map(Map.Entry::getKey)
        .filter(section -> keys.size() > 1 && keys.stream().allMatch(each -> has(section, each)))
        .findFirst()
        .orElse(null);
  }

  private static boolean has(String section, Entry entry) {
    return Settings.find(section, entry.key()).isPresent();
  }

  private static @Nullable String closeKey(String section, String key) {
    if (section.equals("fence") && List.of("node", "defaults").contains(key)) {
      return key;
    }
    return Settings.closest(section, key)
        .filter(name -> name.startsWith(section + "."))
        .orElse(null);
  }

  private void report(Entry entry, Suspicion suspicion, String text) {
    problems.warning(entry.at(), text, suspicion);
  }
}
