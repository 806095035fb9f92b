package dev.koi.cli.change;

import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Refused;
import dev.koi.config.file.BoundedFile;
import dev.koi.config.text.Encodings;
import dev.koi.wire.api.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The passphrase of an encrypted export. It is never an argument, which other users could see.
 *
 * @param file that holds it; null to ask on the terminal
 */
public record Passphrase(@Nullable Path file, World world) {

  public static final String OPTION = "--passphrase-file";
  public static final String DESCRIPTION =
      "Take the passphrase of an encrypted export from this file, instead of asking for it.";
  public static final OptionDefinition FILE =
      OptionDefinition.of(OPTION, List.of("FILE"), DESCRIPTION);

  private static final int MIN_LENGTH = 12;
  private static final int MAX_FILE_BYTES = 1024;
  private static final char UNDECODABLE = 0xFFFD;

  public static Passphrase of(Options options, World world) {
    return new Passphrase(
        options.has(FILE) ? Path.of(options.values(FILE).getLast()) : null, world);
  }

  /** For a file that exists. */
  String existing() throws Refused {
    return file != null ? read(file) : ask("Passphrase: ");
  }

  /** For a new file. A person types it twice. */
  String chosen() throws Refused {
    String passphrase = existing();
    if (passphrase.codePointCount(0, passphrase.length()) < MIN_LENGTH) {
      throw Refused.because("the passphrase needs at least " + MIN_LENGTH + " characters");
    }
    if (file == null && !ask("The same again: ").equals(passphrase)) {
      throw Refused.because("the two passphrases differ");
    }
    return passphrase;
  }

  private String ask(String prompt) throws Refused {
    String typed = world.in().hidden().apply(prompt).orElse(null);
    if (typed == null) {
      throw new Refused(
          Refusal.MALFORMED, "needs a passphrase: type it on a terminal, or add --passphrase-file");
    }
    // All such characters would count as the same, and as another one in the next locale.
    if (typed.indexOf(UNDECODABLE) >= 0) {
      throw Refused.because(
          "the passphrase has characters that this locale cannot read; use --passphrase-file");
    }
    return typed;
  }

  private static String read(Path file) throws Refused {
    try {
      String text =
          Encodings.decode(BoundedFile.read(file, MAX_FILE_BYTES), StandardCharsets.UTF_8);
      List<String> lines =
          text == null ? List.of() : text.lines().filter(l -> !l.isEmpty()).toList();
      if (lines.size() != 1) {
        throw Refused.because(file + ": expected the passphrase as one line of UTF-8");
      }
      return lines.getFirst();
    } catch (BoundedFile.Refused e) {
      throw Refused.because(file + ": " + e.getMessage());
    } catch (IOException e) {
      throw Refused.because(Problems.of(e));
    }
  }
}
