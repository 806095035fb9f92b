package dev.koi.config.info;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An {@link Entry} while it is being read. */
final class Draft {

  final int depth;
  private final String key;
  private final Position at;
  private final List<Draft> children = new ArrayList<>(0);
  private @Nullable String value = "";

  /** The value of a continued string so far, so that each further piece costs only its own length. */
  private @Nullable StringBuilder continued;

  private Position valueAt;
  private final Extent.Piece keyPiece;
  private final List<Extent.Piece> pieces = new ArrayList<>(0);
  private @Nullable Position brace;
  private Position end;

  Draft(String key, Extent.Piece keyPiece, int depth) {
    this.key = key;
    this.keyPiece = keyPiece;
    this.at = keyPiece.from();
    this.valueAt = at;
    this.end = keyPiece.behind();
    this.depth = depth;
  }

  /** The outermost section of a parse, or one that a mistake needs. */
  static Draft nameless(Position at, int depth) {
    return new Draft("", new Extent.Piece(at, at.column()), depth);
  }

  Draft child(String childKey, Extent.Piece childPiece) {
    Draft child = new Draft(childKey, childPiece, depth + 1);
    children.add(child);
    return child;
  }

  void value(Token.Word word) {
    value = word.text();
    valueAt = word.at();
    piece(word);
  }

  void more(Token.Word word) {
    if (value == null || word.text() == null) {
      value = null;
    } else {
      if (continued == null) {
        continued = new StringBuilder(value);
      }
      continued.append(word.text());
    }
    piece(word);
  }

  /** Whether this word completes {@code failback after} or {@code tiebreak gateway}, which need no quotes. */
  boolean awaitsSecondWord(Token.Word word) {
    return ((key.equals("failback") && "after".equals(value))
            || (key.equals("tiebreak") && "gateway".equals(value)))
        && pieces.size() == 1
        && brace == null
        && word.text() != null
        && word.at().line() == valueAt.line();
  }

  void secondWord(Token.Word word) {
    value = value + " " + word.text();
    piece(word);
  }

  void open(Position where) {
    brace = where;
    end = new Extent.Piece(where, where.column() + 1).behind();
  }

  void close(Position where) {
    end = new Extent.Piece(where, where.column() + 1).behind();
  }

  private void piece(Token.Word word) {
    Extent.Piece piece = Extent.Piece.of(word);
    pieces.add(piece);
    end = piece.behind();
  }

  Position brace() {
    return brace == null ? at : brace;
  }

  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>(children.size());
    for (Draft child : children) {
      entries.add(child.entry());
    }
    return entries;
  }

  private Entry entry() {
    Extent extent = new Extent(keyPiece, pieces, brace, end);
    String whole = value == null || continued == null ? value : continued.toString();
    return new Entry(key, whole, brace != null, entries(), at, valueAt, extent);
  }
}
