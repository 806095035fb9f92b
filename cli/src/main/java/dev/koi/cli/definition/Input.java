package dev.koi.cli.definition;

import dev.koi.config.text.Encodings;
import dev.koi.core.store.Store;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Standard input.
 *
 * @param terminal whether a person is there who can be asked
 * @param hidden shows a prompt, and reads a line without echoing it; empty without a terminal or an answer
 */
public record Input(InputStream stream, BooleanSupplier terminal, Function<String, Optional<String>> hidden) {

  /** Where no passphrase can be typed. */
  public Input(InputStream stream, BooleanSupplier terminal) {
    this(stream, terminal, _ -> Optional.empty());
  }

  /** Nothing, and nobody. */
  public static Input none() {
    return new Input(InputStream.nullInputStream(), () -> false);
  }

  /**
   * A value of the store: all input, as UTF-8 whatever the locale, without one newline at its end.
   *
   * @throws IllegalArgumentException if it is too long; the rest is not read
   * @throws IOException if it is not UTF-8; the message is for a person
   */
  public String value() throws IOException {
    byte[] bytes = stream.readNBytes(Store.MAX_VALUE_BYTES + 2);
    if (bytes.length > Store.MAX_VALUE_BYTES + 1) {
      throw new IllegalArgumentException("value must have at most 32 KiB, and standard input has more");
    }
    String text = Encodings.decode(bytes, StandardCharsets.UTF_8);
    if (text == null) {
      Charset charset = Encodings.ofStart(bytes);
      throw new IOException(
          "standard input is not UTF-8"
              + (charset.equals(StandardCharsets.UTF_8) ? "" : " but " + charset.name())
              + ": convert text with iconv, and binary data with base64");
    }
    return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
  }

  /** The next line, without reading any further; what there is at the end. */
  public String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = stream.read();
    while (next >= 0 && next != '\n') {
      line.write(next);
      next = stream.read();
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
