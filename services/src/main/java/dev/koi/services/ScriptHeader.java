package dev.koi.services;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The first line of an executable file, which decides how it is run and whether it can be. */
public final class ScriptHeader {

  private static final int MAX_BYTES = 4096;
  private static final String UTF8_BOM = "\u00ef\u00bb\u00bf";
  private static final List<String> UTF16_BOMS = List.of("\u00ff\u00fe", "\u00fe\u00ff");
  private static final Pattern SHELL = Pattern.compile(".*/(a|ba|da|k|z)?sh");

  /** One character for each byte, without the line feed. */
  private final String line;

  private ScriptHeader(String line) {
    this.line = line;
  }

  /** Reads the header of a regular file. */
  public static ScriptHeader read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
      int end = text.indexOf('\n');
      return new ScriptHeader(end < 0 ? text : text.substring(0, end));
    }
  }

  /** Whether it is a text without {@code #!}, which runs under {@code /bin/sh}. */
  public boolean needsShell() {
    return !line.startsWith("#!") && !isBinary();
  }

  /** Why the file cannot work as it is saved; null if its first line shows no reason. */
  public @Nullable Defect defect() {
    if (UTF16_BOMS.stream().anyMatch(line::startsWith)) {
      return new Defect("it is saved as UTF-16", "save it as UTF-8 without a byte order mark");
    }
    if (line.startsWith(UTF8_BOM)) {
      String crlf = line.endsWith("\r") ? " and has Windows (CRLF) line endings" : "";
      return new Defect(
          "it starts with a byte order mark (BOM)" + crlf, "convert it with dos2unix");
    }
    if (line.endsWith("\r") && !isBinary() && !toleratesCarriageReturn()) {
      return new Defect("it has Windows (CRLF) line endings", "convert it with dos2unix");
    }
    String interpreter = interpreterWords().getFirst();
    if (interpreter.matches("/[!-~]+") && Files.notExists(Path.of(interpreter))) {
      return new Defect(
          "its interpreter " + interpreter + " is missing (No such file or directory)",
          "install the interpreter, or correct the first line");
    }
    return null;
  }

  private boolean isBinary() {
    return line.startsWith("\u007fELF") || line.indexOf('\0') >= 0;
  }

  /**
   * As in {@code #!/usr/bin/perl -w}: the carriage return ends an option, and no shell reads the
   * rest.
   */
  private boolean toleratesCarriageReturn() {
    List<String> words = interpreterWords();
    return words.size() > 1
        && words.get(1).startsWith("-")
        && words.stream().noneMatch(word -> SHELL.matcher("/" + word).matches());
  }

  /** The words after {@code #!}; one empty word if there are none. */
  private List<String> interpreterWords() {
    return List.of((line.startsWith("#!") ? line.substring(2).strip() : "").split("[ \t]+", -1));
  }
}
