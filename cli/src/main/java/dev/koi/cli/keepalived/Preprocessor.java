package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Finding.Kind;
import dev.koi.config.file.BoundedFile;
import dev.koi.config.text.Encodings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files of one node, and resolves conditions, variables, loops and includes. */
final class Preprocessor {

  /** One statement or one brace. */
  record Piece(Place place, String text) {}

  private static final Pattern CONDITION = Pattern.compile("(?s)@(\\^?)(\\S*)\\s*(.*)");
  private static final Pattern INCLUDE = Pattern.compile("(?s)include([rmwba]?)\\s+(.*)");
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_DEPTH = 40;
  private static final int MAX_STEPS = 200_000;

  private final NodeFile node;
  private final Findings findings;
  private final Variables variables;
  private final List<Piece> pieces = new ArrayList<>();
  private final SortedSet<String> hosts = new TreeSet<>();
  private int steps;

  Preprocessor(NodeFile node, Findings findings) {
    this.node = node;
    this.findings = findings;
    this.variables = new Variables(node, findings);
  }

  List<Piece> read() throws ImportException {
    file(node.file(), 0);
    return pieces;
  }

  /** Those that conditions name, after {@link #read}. */
  SortedSet<String> hosts() {
    return hosts;
  }

  private void file(Path file, int depth) throws ImportException {
    byte[] bytes = bytes(file);
    boolean latin1 = Encodings.ofFile(bytes).equals(StandardCharsets.ISO_8859_1);
    Deque<Piece> lines = new ArrayDeque<>();
    for (String line : Encodings.text(bytes).lines().toList()) {
      Place place = new Place(file.toString(), lines.size() + 1);
      if (line.indexOf('\0') >= 0) {
        throw new ImportException(place, "it has a NUL character, so this is no text file");
      }
      String text = Lexer.withoutComment(line, place);
      if (latin1 && text.chars().anyMatch(c -> c > 0x7f)) {
        findings.add(Kind.DIFFERENT, place, "text", "it is read as Latin-1 and written as UTF-8");
      }
      // Unlike an empty line, a comment does not end a definition of several lines.
      lines.add(new Piece(place, text.isEmpty() && !line.isEmpty() ? " " : text));
    }
    while (!lines.isEmpty()) {
      Piece line = lines.remove();
      line(line.text(), line.place(), lines, depth);
    }
  }

  private static byte[] bytes(Path file) throws ImportException {
    try {
      return BoundedFile.read(file, MAX_FILE_BYTES);
    } catch (NoSuchFileException _) {
      throw new ImportException(file + ": no such file");
    } catch (AccessDeniedException _) {
      throw new ImportException(file + ": permission denied");
    } catch (IOException e) {
      throw new ImportException(file + ": " + e.getMessage());
    }
  }

  /** A definition takes its further lines from {@code following}. */
  private void line(String line, Place place, Deque<Piece> following, int depth)
      throws ImportException {
    String rest = line.strip();
    while (!rest.isEmpty()) {
      if (depth > MAX_DEPTH || ++steps > MAX_STEPS) {
        throw new ImportException(
            place, "an include, variable or loop refers to itself, or expands too far");
      }
      rest = first(rest, place, following, depth).strip();
    }
  }

  /** Handles the start of the text, and returns what is left. */
  private String first(String text, Place place, Deque<Piece> following, int depth)
      throws ImportException {
    Matcher condition = CONDITION.matcher(text);
    if (condition.matches()) {
      hosts.add(condition.group(2));
      boolean holds = condition.group(2).equals(node.id()) == condition.group(1).isEmpty();
      if (!holds || condition.group(3).isEmpty()) {
        findings.skippedFor(place, "@" + condition.group(1) + condition.group(2));
      }
      return holds ? condition.group(3) : "";
    }
    Matcher definition = Variables.DEFINITION.matcher(text);
    if (definition.matches()) {
      define(definition.group(1), definition.group(2), place, following);
      return "";
    }
    if (Loop.begins(text)) {
      repeat(Loop.parse(text, place, variables), place, following, depth);
      return "";
    }
    String expanded = variables.expand(text, place);
    if (!expanded.equals(text)) {
      findings.add(Kind.TRANSLATED, place, "variable", "replaced by its value");
      for (String each : expanded.split("\n", -1)) {
        line(Lexer.withoutComment(each, place), place, following, depth + 1);
      }
      return "";
    }
    Matcher include = INCLUDE.matcher(text);
    if (include.matches()) {
      include(include.group(1), include.group(2), place, depth);
      return "";
    }
    int end = Lexer.endOfFirst(text);
    pieces.add(new Piece(place, text.substring(0, end).strip()));
    return text.substring(end);
  }

  private void define(String name, String start, Place place, Deque<Piece> following) {
    String text = "its value is used where it is named";
    findings.add(Kind.TRANSLATED, place, "$" + name, text);
    List<String> lines = new ArrayList<>();
    String line = start;
    while (line.endsWith("\\") || line.equals(" ")) {
      lines.add(line.substring(0, line.length() - 1).strip());
      Piece next = following.poll();
      line = next == null ? "" : next.text();
      if (next != null && !line.isBlank()) {
        findings.add(Kind.TRANSLATED, next.place(), "$" + name, text);
      }
    }
    lines.add(line);
    lines.removeIf(String::isEmpty);
    variables.define(name, String.join("\n", lines));
  }

  private void repeat(Loop loop, Place place, Deque<Piece> following, int depth)
      throws ImportException {
    findings.add(Kind.TRANSLATED, place, "loop", "written out");
    for (Map<String, String> round : loop.rounds()) {
      round.forEach(variables::define);
      steps++;
      line(loop.body(), place, following, depth + 1);
    }
  }

  private void include(String strictness, String pattern, Place place, int depth)
      throws ImportException {
    List<Path> files = matches(pattern, place);
    if (files.isEmpty()) {
      String required = Glob.hasWildcard(pattern) ? "[wa]" : "[mwba]";
      if (strictness.matches(required)) {
        throw new ImportException(place, "no file matches " + pattern);
      }
      findings.add(
          Kind.NOT_TRANSLATED,
          place,
          "include",
          "no file matches " + pattern + "; copy a node's whole folder if it has such files");
    }
    for (Path file : files) {
      if (Files.isRegularFile(file) && !Files.isExecutable(file)) {
        findings.add(Kind.TRANSLATED, place, "include", file.toString());
        file(file, depth + 1);
      } else if (strictness.isEmpty()) {
        String text = file + " is executable or no regular file, so keepalived skips it too";
        findings.add(Kind.NOT_TRANSLATED, place, "include", text);
      } else {
        throw new ImportException(place, file + " is executable or no regular file");
      }
    }
  }

  /** In a copy of another node's folder, /etc/keepalived means that copy. */
  private List<Path> matches(String pattern, Place place) throws ImportException {
    try {
      Path top = node.file().resolveSibling("");
      boolean copy = !top.toAbsolutePath().normalize().startsWith(NodeFile.USUAL_FOLDER);
      if (copy && pattern.startsWith(NodeFile.USUAL_FOLDER)) {
        List<Path> beside = Glob.find(top, pattern.substring(NodeFile.USUAL_FOLDER.length()));
        if (!beside.isEmpty()) {
          return beside;
        }
      }
      List<Path> files = Glob.find(Path.of(place.file()).resolveSibling(""), pattern);
      if (copy && pattern.startsWith("/") && !files.isEmpty()) {
        String text = pattern + " is read on this machine, and may differ on the file's own node";
        findings.add(Kind.DIFFERENT, place, "include", text);
      }
      return files;
    } catch (IOException e) {
      throw new ImportException(place, "cannot list " + e.getMessage());
    } catch (IllegalArgumentException _) {
      throw new ImportException(place, "include: malformed pattern " + pattern);
    }
  }
}
