package dev.koi.config.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Detects the encoding of a text file. */
public final class Encodings {

  /**
   * The byte order mark. Decoding and encoding again keeps it: the charsets for UTF-32 remove and
   * add it, and the others leave it in the text.
   */
  public static final String BOM = "\uFEFF";

  /** How many bytes {@link #ofStart} looks at. */
  public static final int START_BYTES = 4;

  private Encodings() {}

  /** UTF-16 or UTF-32 if the first bytes show it, else UTF-8. */
  public static Charset ofStart(byte[] bytes) {
    if (startsWith(bytes, 0xFF, 0xFE, 0, 0)) {
      return Charset.forName("X-UTF-32LE-BOM");
    }
    if (startsWith(bytes, 0, 0, 0xFE, 0xFF)) {
      return Charset.forName("X-UTF-32BE-BOM");
    }
    if (startsWith(bytes, 0xFF, 0xFE) || isAsciiInUtf16(bytes, 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if (startsWith(bytes, 0xFE, 0xFF) || isAsciiInUtf16(bytes, 1)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /**
   * As {@link #ofStart} if all bytes are valid in that encoding, else Latin-1, which takes any
   * bytes.
   */
  public static Charset ofFile(byte[] bytes) {
    Charset charset = ofStart(bytes);
    return decode(bytes, charset) == null ? StandardCharsets.ISO_8859_1 : charset;
  }

  /** The text of a file in the encoding of {@link #ofFile}, without a byte order mark. */
  public static String text(byte[] bytes) {
    return withoutBom(new String(bytes, ofFile(bytes)));
  }

  /** Null if the bytes are not valid in this charset. */
  public static @Nullable String decode(byte[] bytes, Charset charset) {
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  public static String withoutBom(String text) {
    return text.startsWith(BOM) ? text.substring(1) : text;
  }

  private static boolean startsWith(byte[] bytes, int... start) {
    boolean same = bytes.length >= start.length;
    for (int i = 0; same && i < start.length; i++) {
      same = bytes[i] == (byte) start[i];
    }
    return same;
  }

  /** Whether the first two characters are ASCII, with the low byte at this offset. */
  private static boolean isAsciiInUtf16(byte[] bytes, int low) {
    return bytes.length >= START_BYTES
        && bytes[low] > 0
        && bytes[low + 2] > 0
        && bytes[1 - low] == 0
        && bytes[3 - low] == 0;
  }
}
