package dev.koi.config.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stream line by line, with a limit on the length of a line and no replacement of invalid
 * bytes.
 */
public final class BoundedLines {

  /** The current line is longer than the limit. */
  public static final class TooLong extends IOException {

    private static final long serialVersionUID = 1;

    TooLong(int maxChars) {
      super("a line is longer than " + maxChars + " characters, which is the limit");
    }
  }

  /** The current line has bytes that are invalid in the charset. */
  public static final class BadEncoding extends IOException {

    private static final long serialVersionUID = 1;

    BadEncoding(Charset charset) {
      super("the text is not " + charset.name());
    }
  }

  private static final int BUFFER = 8192;

  private final InputStream in;
  private final CharsetDecoder decoder;
  private final int maxChars;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER).flip();
  private final CharBuffer chars = CharBuffer.allocate(BUFFER).flip();
  private boolean ended;

  public BoundedLines(InputStream in, Charset charset, int maxChars) {
    this.in = in;
    this.decoder = charset.newDecoder();
    this.maxChars = maxChars;
  }

  /** The next line without its newline, null at the end. The last line needs no newline. */
  public @Nullable String next() throws IOException {
    StringBuilder line = new StringBuilder();
    while (chars.hasRemaining() || fill()) {
      char[] buffer = chars.array();
      int start = chars.position();
      int limit = chars.limit();
      int end = start;
      while (end < limit && buffer[end] != '\n') {
        end++;
      }
      if (line.length() + end - start > maxChars) {
        throw new TooLong(maxChars);
      }
      line.append(buffer, start, end - start);
      chars.position(Math.min(end + 1, limit));
      if (end < limit) {
        return line.toString();
      }
    }
    return line.isEmpty() ? null : line.toString();
  }

  /** False at the end. Invalid bytes are reported only after all text before them was consumed. */
  private boolean fill() throws IOException {
    while (true) {
      CoderResult result = decoder.decode(bytes, chars.clear(), ended);
      if (chars.flip().hasRemaining()) {
        return true;
      }
      if (result.isError()) {
        throw new BadEncoding(decoder.charset());
      }
      if (ended) {
        return false;
      }
      bytes.compact();
      int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
      ended = count < 0;
      bytes.position(bytes.position() + Math.max(0, count)).flip();
    }
  }
}
