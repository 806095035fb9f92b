package dev.koi.cli.command;

import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.core.name.Epoch;
import dev.koi.core.rollout.Operation;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The options that say what {@code koi replica restore} and {@code copy} are to recover. */
final class RestoreFlags {
  private static final int LONGEST_VALUE = 200;

  private static final OptionDefinition TO =
      OptionDefinition.of(
          "--to",
          List.of("TIME"),
          "The last moment whose changes are kept, such as '2026-03-14 09:26:00+01'. Without an"
              + " offset it is in this machine's zone. 'latest' is the end of the archive.");

  private static final OptionDefinition POSITION =
      OptionDefinition.of(
          "--to-position",
          List.of("POSITION"),
          "Keep the changes before this LSN of PostgreSQL, such as 1/A0000028, or up to and"
              + " including this GTID of MariaDB.");

  private static final OptionDefinition POINT =
      OptionDefinition.of(
          "--to-point", List.of("NAME"), "Keep the changes up to this named restore point.");

  private static final OptionDefinition BACKUP =
      OptionDefinition.of(
          "--backup",
          List.of("LABEL"),
          "Start from this backup of 'koi replica backups'. Without a --to option, keep no later"
              + " changes.");

  private static final OptionDefinition TIMELINE =
      OptionDefinition.of(
          "--timeline",
          List.of("NUMBER"),
          "The history to follow, if the archive has several that went on side by side. koi then"
              + " refuses a restore without it, and names them.");

  static final List<OptionDefinition> ALL = List.of(TO, POSITION, POINT, BACKUP, TIMELINE);

  private RestoreFlags() {}

  /** What is wrong with their combination; null if nothing. */
  static @Nullable String problem(Options options) {
    long targets = Stream.of(TO, POSITION, POINT).filter(options::has).count();
    if (targets > 1) {
      return "takes only one of --to, --to-position and --to-point";
    }
    if (targets == 0 && !options.has(BACKUP)) {
      return "--to TIME is missing; or give --to-position, --to-point or --backup";
    }
    return targets == 0 && options.has(TIMELINE)
        ? "--timeline needs a --to option, because a backup has only one"
        : null;
  }

  /**
   * The leader adds the epoch.
   *
   * @throws IllegalArgumentException if a value is wrong
   */
  static Operation.Restore read(Options options) {
    String to = "backup";
    if (options.has(TO)) {
      to = RestoreTime.parse(options.values(TO).getLast(), ZoneId.systemDefault(), Instant.now());
    } else if (options.has(POSITION)) {
      to = "position " + text(options, POSITION);
    } else if (options.has(POINT)) {
      to = "point " + text(options, POINT);
    }
    return new Operation.Restore(
        to,
        Epoch.NONE,
        Operation.Stage.PREPARE,
        options.has(TIMELINE) ? timeline(options.values(TIMELINE).getLast()) : null,
        options.has(BACKUP) ? text(options, BACKUP) : null);
  }

  /** Only the service's script knows its form. */
  private static String text(Options options, OptionDefinition option) {
    String text = options.values(option).getLast();
    if (text.isBlank()
        || text.length() > LONGEST_VALUE
        || text.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "%s: expected 1 to %d printable characters".formatted(option.name(), LONGEST_VALUE));
    }
    return text;
  }

  /** Leading zeros are refused, because the names of WAL files have the number in hexadecimal. */
  static Long timeline(String text) {
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw new IllegalArgumentException(
          "--timeline: expected a decimal number such as 17, found '" + text + "'");
    }
    return Long.valueOf(text);
  }
}
