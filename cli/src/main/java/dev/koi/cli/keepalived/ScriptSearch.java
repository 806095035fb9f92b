package dev.koi.cli.keepalived;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds scripts that cause a failover by stopping keepalived, as many guides teach. */
final class ScriptSearch {

  private static final Pattern KEEPALIVED =
      Pattern.compile("\\bkeepalived(\\.service|\\.pid)?(?![\\w/.-])");
  private static final Pattern STOP =
      Pattern.compile(
          "\\b(p?kill|killall)\\b|\\b(systemctl|service|init\\.d)\\b.{0,80}\\b(stop|restart)\\b");
  private static final int MAX_BYTES = 1 << 16;

  private ScriptSearch() {}

  /** It searches the command, and its script if this machine has that. */
  static boolean stopsKeepalived(List<String> words, Statement statement) throws ImportException {
    boolean shell = words.size() > 1 && words.getFirst().matches("(.*/)?(ba|da)?sh");
    return (String.join(" ", words) + "\n" + text(words.get(shell ? 1 : 0), statement))
        .lines()
        .filter(line -> !line.strip().startsWith("#"))
        .anyMatch(line -> KEEPALIVED.matcher(line).find() && STOP.matcher(line).find());
  }

  /** Empty for a binary, and for what cannot be opened here. */
  private static String text(String program, Statement statement) throws ImportException {
    try {
      Path file = Path.of(program);
      if (!file.isAbsolute() || !Files.isRegularFile(file) || !Files.isReadable(file)) {
        return "";
      }
      try (InputStream in = Files.newInputStream(file)) {
        String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
        return text.indexOf('\0') < 0 ? text : "";
      }
    } catch (IOException | InvalidPathException e) {
      throw statement.error("cannot read the script: " + e.getMessage());
    }
  }
}
