package dev.koi.services.definition;

import dev.koi.config.DefinedSettings;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Says which values of a definition are secrets, and replaces them. */
final class Secrets {

  /** What stands for a secret in an export. */
  static final Pattern REFERENCE = Pattern.compile("secret:[0-9a-f]{20}");

  /** Whoever knows such a URL can post to it. */
  private static final Set<String> RECEIVERS =
      Set.of("webhooks", "webhook", "alertmanager", "slack");

  /** In a URL, a connection string or a command. The password is the one group that matches. */
  private static final Pattern PASSWORD_INSIDE =
      Pattern.compile(
          "://[^/\\s:@]*:(\\S+)@|(?i:password|passwd|pwd|secret|token)=[\"']?([^\\s\"';&]+)");

  /** Beside the names that a fence agent's secrets have. */
  private static final Pattern SECRET_NAME = Pattern.compile("(?i)(auth|webhook(_url)?)$");

  /** Such as tls_key: its name is that of a secret, but its value only says where that is. */
  private static final Pattern KEY_FILE =
      Pattern.compile("(?i)\\w*(tls|ssl)_?key=[\\w./@-]+|\\w+=[\\w./@-]+\\.(key|pem)");

  /**
   * In a file: {@code NAME=VALUE}, {@code NAME: VALUE} or {@code NAME VALUE}, perhaps in quotes.
   */
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?<![\\w-])([\\w-]++)[\"']?[ \\t=:]++(?=\"([^\"\\n"
              + "]++)\"|'([^'\\n"
              + "]++)'|([^\\s;]{1,1024}))");

  /** Shorter lines of a file, such as {@code done}, are also ordinary output. */
  private static final int MIN_LINE = 8;

  private static final Pattern RANDOM_WORD = Pattern.compile("(?<![\\w+/-])\\w[\\w+/-]{19,}=*");

  private static final Pattern PRIVATE_KEY =
      Pattern.compile("(?m)^[ \\t]*-----BEGIN [A-Z0-9 ]*PRIVATE KEY");

  /** In the configuration of pgBackRest. */
  private static final Pattern REPOSITORY_KEY =
      Pattern.compile(
          "(?m)^[ \\t]*(repo\\d*-(?:s3-key-secret|s3-token|s3-sse-customer-key"
              + "|azure-key|cipher-pass|sftp-private-key-passphrase))[ \\t]*=");

  private enum Context {
    SETTINGS,
    FENCE,
    NOTIFY,
    /** Values that are secret by their names: parameters and variables. */
    PARAMETERS,
    SECRET_FILE,
    PUBLIC_FILE,
  }

  private Secrets() {}

  /** The definition with each entry that has a secret value replaced. */
  static Definition replace(Definition definition, UnaryOperator<Entry> replacement) {
    return Definition.of(replace(definition.entries(), Context.SETTINGS, replacement));
  }

  /** The entries that have a secret value. */
  static List<Entry> of(Definition definition) {
    return collect(definition.entries(), Context.SETTINGS);
  }

  static boolean areInService(List<Entry> keys) {
    return !inService(keys).isEmpty();
  }

  static List<Entry> inService(List<Entry> keys) {
    return collect(keys, Context.PARAMETERS);
  }

  private static List<Entry> collect(List<Entry> entries, Context context) {
    List<Entry> found = new ArrayList<>();
    List<Entry> _ =
        replace(
            entries,
            context,
            entry -> {
              found.add(entry);
              return entry;
            });
    return found;
  }

  private static List<Entry> replace(
      List<Entry> entries, Context context, UnaryOperator<Entry> replacement) {
    List<Entry> result = new ArrayList<>();
    for (Entry entry : entries) {
      if (entry.section()) {
        result.add(
            Entries.with(entry, replace(entry.children(), inside(entry, context), replacement)));
      } else {
        result.add(isSecret(entry, context) ? replacement.apply(entry) : entry);
      }
    }
    return result;
  }

  private static Context inside(Entry section, Context context) {
    if (DefinitionTree.isFile(section)) {
      return section.key().equals(DefinitionTree.SECRET)
          ? Context.SECRET_FILE
          : Context.PUBLIC_FILE;
    }
    if (context != Context.SETTINGS || DefinitionTree.isService(section)) {
      return Context.PARAMETERS;
    }
    return switch (section.key()) {
      case "fence" -> Context.FENCE;
      case "notify" -> Context.NOTIFY;
      default -> Context.SETTINGS;
    };
  }

  private static boolean isSecret(Entry entry, Context context) {
    String value = Entries.text(entry);
    return (!value.isEmpty()
            && switch (context) {
              case SETTINGS, PUBLIC_FILE -> false;
              case FENCE -> PASSWORD_INSIDE.matcher(value).find();
              case NOTIFY -> RECEIVERS.contains(entry.key());
              case PARAMETERS ->
                  hasSecretName(entry.key()) || PASSWORD_INSIDE.matcher(value).find();
              case SECRET_FILE -> !entry.key().equals(FileEntries.EXECUTABLE);
            })
        // What is secret by its value must still be found when it is a reference.
        || (context != Context.PUBLIC_FILE && isReference(entry));
  }

  /** The parts of a secret value that a program may print by themselves. */
  static Stream<String> parts(Entry secret) {
    String value = Entries.text(secret);
    return KEY_FILE.matcher(secret.key() + "=" + value).matches()
        ? Stream.empty()
        : Stream.concat(Stream.of(value.split("\n|, *")), partsOfFile(value));
  }

  /** The same for a file, which may be a whole configuration with a password in it. */
  static Stream<String> partsOfFile(String text) {
    List<String> lines = text.strip().lines().map(String::strip).toList();
    return Stream.of(
            lines.stream().filter(line -> lines.size() == 1 || line.length() >= MIN_LINE),
            RANDOM_WORD
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .filter(word -> word.chars().anyMatch(Character::isDigit)),
            PASSWORD_INSIDE.matcher(text).results().map(Secrets::lastGroup),
            ASSIGNMENT
                .matcher(text)
                .results()
                .filter(m -> hasSecretName(m.group(1)))
                .map(Secrets::lastGroup)
                .filter(value -> value.length() > "false".length()))
        .flatMap(parts -> parts);
  }

  private static String lastGroup(MatchResult match) {
    int group = match.groupCount();
    while (match.group(group) == null) {
      group--;
    }
    return match.group(group);
  }

  private static boolean hasSecretName(String name) {
    return DefinedSettings.isSecret(name) || SECRET_NAME.matcher(name).find();
  }

  /** The key that this entry of a file holds although it is no secret, in words. */
  static Optional<String> exposedKey(Entry file) {
    String text = Entries.find(file.children(), FileEntries.TEXT);
    if (file.key().equals(DefinitionTree.SECRET) || text == null) {
      return Optional.empty();
    }
    return PRIVATE_KEY.matcher(text).find()
        ? Optional.of("a private key")
        : REPOSITORY_KEY.matcher(text).results().findFirst().map(line -> line.group(1));
  }

  static boolean isReference(Entry entry) {
    return REFERENCE.matcher(Entries.text(entry)).matches();
  }
}
