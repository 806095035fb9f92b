package dev.koi.config;

import dev.koi.config.Setting.Effect;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Position;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What files say, key by key, with where it stands: for {@code koi config list}, {@code get} and
 * {@code set}. A mistake in one key does not hide the others.
 */
public final class KeyBook {

  final List<Path> files;
  final List<Entry> entries;
  final List<Mistake> mistakes;
  final List<Entry> defined;
  private final Walk walk;

  private KeyBook(List<Path> files, List<Entry> entries, List<Mistake> mistakes, List<Entry> defined) {
    this.files = files;
    this.entries = entries;
    this.mistakes = mistakes;
    this.defined = defined;
    this.walk = new Walk(new Problems());
    walk.file(entries);
    walk.file(defined);
  }

  /** Reads files, of which later ones overlay earlier ones. */
  public static KeyBook read(List<Path> files) {
    return read(files, Map.of());
  }

  static KeyBook read(List<Path> files, Map<Path, String> instead) {
    List<Entry> entries = new ArrayList<>();
    List<Mistake> mistakes = new ArrayList<>();
    for (Path file : files) {
      Parsed parsed = InfoText.read(file, instead);
      entries.addAll(parsed.entries());
      mistakes.addAll(parsed.mistakes());
      if (!parsed.mistakes().isEmpty()) {
        mistakes.addAll(parsed.warnings()); // they often name the cause
      }
    }
    List<Entry> defined = List.of();
    try {
      String text = DefinedSettings.readIfAllowed(files);
      defined = text.isEmpty() ? defined : DefinedSettings.parse(files, text, entries).entries();
    } catch (IOException e) {
      Position at = new Position(DefinedSettings.file(files).toString(), 1, 1);
      mistakes.add(new Mistake(at, "cannot read it: " + e.getMessage()));
    }
    return new KeyBook(List.copyOf(files), entries, mistakes, defined);
  }

  /** The names of all keys that can be written, for completion; those of a group as of default. */
  public static List<String> names() {
    return Settings.ALL.stream()
        .flatMap(s -> Stream.concat(Stream.of(s.key()), s.otherNames().stream()).map(key -> full(s, key)))
        .toList();
  }

  /** What is no INFO, or could not be read. */
  public List<String> mistakes() {
    return mistakes.stream().map(Mistake::toString).toList();
  }

  /** Every key that has an effect, and whatever else is written, in the order of the reference. */
  public List<KeyRow> rows() {
    List<KeyRow> rows = new ArrayList<>();
    for (Setting<?> setting : Settings.ALL) {
      boolean ofGroup = setting.section().equals(Settings.GROUP);
      Values values = ofGroup ? walk.ofDefault() : walk.values();
      if (setting.effect() == Effect.OBEYED || values.written(setting) != null) {
        rows.add(row(setting, ofGroup ? GroupName.DEFAULT.text() : null));
      }
    }
    walk.groups().forEach((name, group) -> {
      if (!name.equals(GroupName.DEFAULT)) {
        group.values().all().forEach(written -> rows.add(row(written.setting(), name.text())));
      }
    });
    rows.addAll(walk.fence().rows());
    return rows;
  }

  /**
   * One key.
   *
   * @throws KeyChange.Refused if there is none of this name
   */
  public KeyRow row(String name) throws KeyChange.Refused {
    if (FenceSections.isParameter(name)) {
      return walk.fence().rows().stream()
          .filter(row -> row.name().equals(name))
          .findFirst()
          .orElseThrow(() -> new KeyChange.Refused(name + " is not set ('koi config list' shows what is)"));
    }
    KeyName key = KeyName.parse(name);
    return row(key.setting(), key.group());
  }

  /**
   * Another value for a key, in the file where it stands; else in the last one.
   *
   * @throws KeyChange.Refused if there is no such key, it cannot have this value, or the files
   *     cannot be edited
   */
  public KeyChange set(String name, String value) throws KeyChange.Refused {
    if (FenceSections.isParameter(name)) {
      throw new KeyChange.Refused(name + " cannot be set by command: edit section fence in koi.conf");
    }
    return new KeyEditor(this).set(KeyName.parse(name), value);
  }

  KeyRow row(Setting<?> setting, @Nullable String group) {
    Values values = group == null ? walk.values() : valuesOf(group);
    Written written = values == null ? null : values.written(setting);
    String name = group == null ? setting.name() : setting.section() + "." + group + "." + setting.key();
    boolean secret = setting.equals(ClusterSettings.PASSWORD) || NotifySettings.SECRET.contains(setting);
    if (written == null) {
      String preset = group == null ? preset(setting) : preset(setting, new GroupName(group), values);
      return new KeyRow(name, preset, null, 0, preset == null ? setting.shown() : "", secret);
    }
    String note =
        switch (setting.effect()) {
          case OBEYED -> written.isOtherName() ? "as " + written.fullName() : "";
          case LEASE_DECIDES -> "changes nothing: the lease decides";
          case LATER -> "changes nothing in this version";
        };
    return new KeyRow(
        name, written.value(), written.valueAt().file(), written.valueAt().line(), note, secret);
  }

  /** Where the first section of a group begins; null if it has none. */
  public @Nullable Position sectionOf(GroupName group) {
    Walk.Group found = walk.groups().get(group);
    return found == null ? null : found.at();
  }

  private @Nullable Values valuesOf(String group) {
    Walk.Group found = walk.groups().get(new GroupName(group));
    return found == null ? null : found.values();
  }

  private @Nullable String preset(Setting<?> setting, GroupName group, @Nullable Values written) {
    Values keys = written == null ? new Values() : written;
    if (setting.equals(ClassSettings.KIND)) {
      return new LeaseRules(walk.values(), keys, new Problems()).kind().word();
    }
    return setting.equals(GroupKeys.FOLDER)
        ? GroupSections.folder(group, keys, walk.values())
        : preset(setting);
  }

  private @Nullable String preset(Setting<?> setting) {
    if (setting.preset() != null) {
      return setting.shown();
    }
    Profile profile = walk.values().get(TimeSettings.PROFILE);
    Duration chosen = ofProfile(profile).get(setting);
    return chosen == null ? null : Durations.text(chosen);
  }

  private static Map<Setting<?>, Duration> ofProfile(Profile profile) {
    return Map.of(
        TimeSettings.HEARTBEAT, profile.heartbeat(),
        TimeSettings.RENEW, profile.lease().renew(),
        TimeSettings.SOFT, profile.lease().soft(),
        TimeSettings.HARD, profile.lease().hard(),
        TimeSettings.BUDGET, profile.lease().budget(),
        TimeSettings.ELECTION, profile.election().shortest(),
        TimeSettings.STATUS_INTERVAL, profile.statusInterval());
  }

  private static String full(Setting<?> setting, String key) {
    String section = setting.section();
    return section.equals(Settings.GROUP) ? section + ".default." + key : section + "." + key;
  }
}
