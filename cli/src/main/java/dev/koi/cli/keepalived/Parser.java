package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Preprocessor.Piece;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the tree of statements. A brace may stand anywhere after its keyword. */
final class Parser {

  /** Blocks whose lines begin with a value, or may be the rest of a password. */
  private static final Set<String> LISTS =
      Set.of(
          "virtual_ipaddress",
          "virtual_ipaddress_excluded",
          "virtual_routes",
          "virtual_rules",
          "unicast_peer",
          "group",
          "track_script",
          "track_interface",
          "track_process",
          "track_bfd",
          "authentication",
          "auth_hmac");

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Zs}\\p{Cf}&&[^ ]]");
  private static final int MAX_DEPTH = 20;

  private final Deque<Piece> pieces;

  private Parser(List<Piece> pieces) {
    this.pieces = new ArrayDeque<>(pieces);
  }

  /** The statements of a file, as the block of one that stands for the file. */
  static Statement parse(String file, List<Piece> pieces) throws ImportException {
    Parser parser = new Parser(pieces);
    List<Statement> statements = parser.statements("", 0);
    if (!parser.pieces.isEmpty()) {
      throw new ImportException(parser.pieces.remove().place(), "this '}' closes no block");
    }
    return new Statement(new Place(file, 1), "", List.of(""), "file", statements, 1);
  }

  /**
   * Up to the closing brace. {@code list} is the keyword of the list that they are in, or empty.
   */
  private List<Statement> statements(String list, int depth) throws ImportException {
    List<Statement> statements = new ArrayList<>();
    while (!pieces.isEmpty() && !nextIs("}")) {
      statements.add(statement(pieces.remove(), list, depth));
    }
    return statements;
  }

  private Statement statement(Piece piece, String list, int depth) throws ImportException {
    Place place = piece.place();
    List<String> words = Lexer.words(piece.text());
    if (piece.text().equals("{") || words.isEmpty()) {
      throw new ImportException(
          place, "expected a keyword before '{' or '\"'; if this is a template, fill it in first");
    }
    String keyword = words.getFirst();
    Matcher invisible = INVISIBLE.matcher(keyword);
    if (invisible.find()) {
      throw new ImportException(
          place,
          "it has the invisible character U+%04X, as text from a web page may; replace it with a space"
              .formatted(invisible.group().codePointAt(0)));
    }
    String shown = keyword.matches("[A-Za-z][A-Za-z0-9_]{0,39}") ? keyword : "line";
    String subject = list.isEmpty() ? shown : list;
    boolean isList = LISTS.contains(keyword) || (keyword.equals("track_file") && depth > 0);
    if (!nextIs("{")) {
      return new Statement(place, piece.text(), words, subject, null, place.line());
    }
    if (words.getLast().endsWith("$") || words.getLast().endsWith("%")) {
      throw new ImportException(
          place,
          subject
              + ": it uses a variable that is not defined; if this is a template, fill it in"
              + " first");
    }
    if (depth >= MAX_DEPTH) {
      throw new ImportException(place, "blocks are nested too deeply");
    }
    pieces.remove();
    List<Statement> block = statements(isList ? subject : list, depth + 1);
    if (pieces.isEmpty()) {
      throw new ImportException(place, subject + ": its block is not closed; a '}' is missing");
    }
    Place end = pieces.remove().place();
    int lastLine = place.line();
    for (Statement child : block) {
      lastLine = isInFileOf(child.place(), place) ? Math.max(lastLine, child.lastLine()) : lastLine;
    }
    lastLine = isInFileOf(end, place) ? Math.max(lastLine, end.line()) : lastLine;
    return new Statement(place, piece.text(), words, subject, block, lastLine);
  }

  private static boolean isInFileOf(Place place, Place other) {
    return place.file().equals(other.file());
  }

  private boolean nextIs(String brace) {
    return !pieces.isEmpty() && pieces.element().text().equals(brace);
  }
}
