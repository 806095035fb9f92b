package dev.koi.services.definition;

import dev.koi.config.file.BoundedFile;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Typography;
import dev.koi.config.text.Encodings;
import dev.koi.services.ServiceConf;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds text that is valid INFO, but would not mean what its author sees. */
final class SyntaxChecks {

  private SyntaxChecks() {}

  /** The syntax errors, and the warnings: in a definition they are errors too. It blocks. */
  static List<Mistake> errors(Parsed parsed) {
    List<Mistake> errors = new ArrayList<>(parsed.mistakes());
    for (Mistake warning : parsed.warnings()) {
      // In a Unicode file such characters are content, as that of an exported file may be.
      if (!warning.text().equals(Typography.MISDECODED) || isLatin1(warning.at().file())) {
        errors.add(warning);
      }
    }
    return errors;
  }

  private static boolean isLatin1(String file) {
    try {
      return Files.isRegularFile(Path.of(file))
          && Encodings.ofFile(BoundedFile.read(Path.of(file), InfoText.MAX_FILE_BYTES))
              .equals(StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return true; // the warning stands unless the file disproves it
    }
  }

  /** No message repeats the word: it may be the rest of a password that lacks its quotes. */
  static void strayWords(List<Entry> entries, List<Mistake> mistakes) {
    for (Entry entry : entries) {
      if (entry.key().startsWith("#")) {
        mistakes.add(
            new Mistake(
                entry.at(), "'#' begins a comment only at the start of a line: write ';' here"));
        return;
      } else if (entry.section()) {
        strayWords(entry.children(), mistakes);
      } else if (entry.valueAt().equals(entry.at())) {
        mistakes.add(
            new Mistake(
                entry.at(),
                "this word has no value: write KEY VALUE, with quotes around a value of several"
                    + " words"));
      }
    }
  }

  /**
   * Sections of one name are merged, but a second value would silently replace the first.
   *
   * @param ofService whether they are the keys of a service, of which some may be repeated
   */
  static void repeats(
      List<Entry> siblings, String path, boolean ofService, List<Mistake> mistakes) {
    DefinitionTree.byId(siblings)
        .forEach((id, same) -> {
          Entry first = same.getFirst();
          boolean merges =
              first.section() && !DefinitionTree.isService(first) && !DefinitionTree.isFile(first);
          boolean mayRepeat = ofService && ServiceConf.REPEATABLE_KEYS.contains(id);
          if (same.size() > 1 && !merges && !mayRepeat) {
            if (mistakes.stream().noneMatch(m -> m.at().equals(same.get(1).at()))) {
              String text = path + id + " is written twice, first at " + first.at();
              mistakes.add(new Mistake(same.get(1).at(), text));
            }
          } else if (first.section()) {
            repeats(
                same.stream().flatMap(entry -> entry.children().stream()).toList(),
                path + id + ": ",
                DefinitionTree.isService(first)
                    || (ofService && DefinitionTree.isNodeValues(first)),
                mistakes);
          }
        });
  }
}
