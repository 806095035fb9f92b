package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Position;
import dev.koi.core.service.ServiceOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One reading of a service's {@code service.conf}.
 *
 * @param options complete only if there are no errors
 * @param applies false if there is no such file, or if it is another program's
 * @param positions where each key is first written; as {@code KEY ITEM}, each address, route and
 *     interface
 * @param slips what its author cannot have meant, but earlier releases ran with
 */
public record ServiceConf(
    ServiceOptions options,
    boolean applies,
    List<Mistake> errors,
    List<Mistake> warnings,
    Map<String, Position> positions,
    List<Mistake> slips) {

  /** The name of the file in a service's folder. */
  public static final String FILE_NAME = "service.conf";

  /**
   * The keys that may have several lines; {@code interface} only with type link. {@code export} is
   * a template's parameter, which stands among these keys in a definition.
   */
  public static final List<String> REPEATABLE_KEYS =
      Stream.concat(
              keys().stream().filter(key -> ServiceKeys.has(key, ServiceKey.Trait.REPEATABLE)),
              Stream.of("export", "publish", "volume"))
          .toList();

  /** Another program's file that earlier releases ignored may well have these words. */
  private static final List<String> DISTINCTIVE_KEYS =
      keys().stream().filter(key -> !ServiceKeys.has(key, ServiceKey.Trait.COMMON_WORD)).toList();

  /** Of a service that has no such file. */
  public static final ServiceConf NONE = ignored(List.of());

  public ServiceConf {
    errors = List.copyOf(errors);
    warnings = List.copyOf(warnings);
    positions = Map.copyOf(positions);
    slips = List.copyOf(slips);
  }

  /**
   * Reads the file in a service's folder. A file of this name that is written for another program
   * is ignored with a warning, because earlier releases left the name to the user. It blocks.
   *
   * @throws IOException if it cannot be determined whether the file exists
   */
  public static ServiceConf read(Path folder) throws IOException {
    Path file = folder.resolve(FILE_NAME);
    Position start = new Position(file.toString(), 1, 1);
    BasicFileAttributes attributes;
    try {
      attributes = Files.readAttributes(file, BasicFileAttributes.class);
    } catch (NoSuchFileException _) {
      return Files.isSymbolicLink(file)
          ? unreadable(start, "it is a dangling symbolic link")
          : NONE;
    }
    if (!attributes.isRegularFile() || attributes.size() > InfoText.MAX_FILE_BYTES) {
      return ignored(
          List.of(new Mistake(start, "ignored: it is not a text file of at most 1 MiB")));
    }
    if (!Files.isReadable(file)) {
      return unreadable(start, "cannot read it: permission denied");
    }
    Parsed parsed = InfoText.read(file);
    if (parsed.entries().isEmpty() && parsed.mistakes().isEmpty()) {
      return ignored(parsed.warnings());
    }
    if (isForKoi(parsed.entries())) {
      return new ServiceConfParser(parsed).result();
    }
    List<Mistake> why = List.of(new Mistake(start, whyIgnored(parsed.entries())));
    return parsed.entries().stream().anyMatch(ServiceConf::assignsTypeOfKoi)
        ? NONE.withSlips(why)
        : ignored(why);
  }

  /** Such as {@code type=run}: the syntax is wrong, but no other program has this setting. */
  private static boolean assignsTypeOfKoi(Entry entry) {
    String[] words = (entry.key() + " " + entry.value()).split("[=:\\s\"']+", -1);
    return (words[0].equals("type") && ServiceKeys.TYPES.contains(words[1]))
        || (words[0].equals("replicated") && words[1].equals("true"));
  }

  /**
   * Reads a text that is meant for koi.
   *
   * @param file what errors call it
   */
  public static ServiceConf parse(String file, String text) {
    return new ServiceConfParser(InfoText.parse(file, text)).result();
  }

  /** Reads entries that are meant for koi. */
  public static ServiceConf of(List<Entry> entries) {
    return new ServiceConfParser(new Parsed(entries, List.of(), List.of(), List.of())).result();
  }

  /** The keys that the file may have. */
  public static List<String> keys() {
    return ServiceKeys.NAMES;
  }

  /** A mistake at the line of a key that the file has. */
  public Mistake mistake(String key, String text) {
    return new Mistake(Objects.requireNonNull(positions.get(key), key), key + ": " + text);
  }

  /**
   * A mistake at one of the lines of a repeated key.
   *
   * @param item the key of the address or route, or the name of the interface
   */
  Mistake mistake(String key, String item, String text) {
    Position at = positions.get(key + " " + item);
    return at == null ? mistake(key, text) : new Mistake(at, key + ": " + text);
  }

  /** The same with further errors. */
  public ServiceConf withErrors(List<Mistake> more) {
    List<Mistake> all = Stream.concat(errors.stream(), more.stream()).toList();
    return new ServiceConf(options, applies, all, warnings, positions, slips);
  }

  /**
   * The same, with an error if it says {@code on_failure rank} and the scripts do more than check.
   */
  public ServiceConf checkedAgainst(Predicate<String> hasFile) {
    return RankingChecks.objection(this, hasFile)
        .map(why -> withErrors(List.of(mistake("on_failure", why))))
        .orElse(this);
  }

  /** The same with further slips. */
  ServiceConf withSlips(List<Mistake> more) {
    List<Mistake> all = Stream.concat(slips.stream(), more.stream()).toList();
    return new ServiceConf(options, applies, errors, warnings, positions, all);
  }

  /** Whether a file of another name has koi's settings. */
  static boolean isForKoi(Path file) {
    return Files.isRegularFile(file) && isForKoi(InfoText.read(file).entries());
  }

  /**
   * Another program may share a key, such as nginx's {@code user}, but most of its keys are its
   * own.
   */
  private static boolean isForKoi(List<Entry> entries) {
    int known = 0;
    int foreign = 0;
    for (Entry entry : entries) {
      String value = String.valueOf(entry.value());
      if (entry.key().equals("probe") && value.matches("(tcp|http) [0-9].*")) {
        return true;
      }
      if (DISTINCTIVE_KEYS.contains(entry.key()) && !value.startsWith("=")) {
        known++;
        if (entry.key().equals("replicated")
            || (entry.key().equals("on_failure") && value.equals("rank"))
            || (entry.key().equals("type") && ServiceKeys.TYPES.contains(value))) {
          return true;
        }
      } else if (Closest.to(entry.key(), DISTINCTIVE_KEYS.stream()).isEmpty()) {
        foreign++;
      }
    }
    return known > 0 && known >= foreign;
  }

  private static String whyIgnored(List<Entry> entries) {
    String text = "ignored: it does not look like koi's service.conf";
    for (Entry entry : entries) {
      String key = entry.key().split("[=:]", 2)[0];
      boolean assigned = !key.equals(entry.key()) || String.valueOf(entry.value()).startsWith("=");
      if (ServiceKeys.NAMES.contains(key) && assigned) {
        return text + "; if it is, write '" + key + " VALUE', with a space only";
      }
      String meant = ServiceConfParser.closestKey(key).orElse(key);
      if (!meant.equals(key)) {
        return text + "; if it is, did you mean '" + meant + "' for '" + key + "'?";
      }
    }
    return text + "; if it is, add a 'type' line";
  }

  private static ServiceConf ignored(List<Mistake> warnings) {
    return new ServiceConf(ServiceOptions.DEFAULT, false, List.of(), warnings, Map.of(), List.of());
  }

  private static ServiceConf unreadable(Position at, String why) {
    return new ServiceConf(
        ServiceOptions.DEFAULT,
        true,
        List.of(new Mistake(at, why)),
        List.of(),
        Map.of(),
        List.of());
  }
}
