package dev.koi.wire.state;

import dev.koi.core.delay.Delay;
import dev.koi.core.delay.DelayHistory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code delays}, which is text. Its first line has the time at which the recording began,
 * and each other line a delay: kind, nanoseconds, limit, time of day, and what it is about.
 */
public final class DelayCodec {

  private static final String HEAD = "koi delays 1 ";
  private static final String NUMBER = "(-?[0-9]{1,18})";
  private static final Pattern FIRST = Pattern.compile(HEAD + NUMBER);
  private static final Pattern LINE =
      Pattern.compile("([a-z-]+) ([0-9]{1,18}) ([0-9]{1,18}) " + NUMBER + " (.*)");

  private DelayCodec() {}

  public static byte[] encode(DelayHistory history) {
    StringBuilder text = new StringBuilder(HEAD).append(history.sinceMillis()).append('\n');
    for (Delay delay : history.delays()) {
      text.append(delay.kind().word()).append(' ').append(delay.took().toNanos()).append(' ');
      text.append(delay.limit().toNanos()).append(' ').append(delay.wallMillis()).append(' ');
      text.append(delay.about()).append('\n');
    }
    return text.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Skips the kinds that a later version has added.
   *
   * @throws IOException with the line that is damaged
   */
  public static DelayHistory decode(byte[] content) throws IOException {
    List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
    Matcher first = FIRST.matcher(lines.isEmpty() ? "" : lines.getFirst());
    if (!first.matches()) {
      throw new IOException("line 1 is damaged, or of a later version of koi");
    }
    List<Delay> delays = new ArrayList<>();
    for (int i = 1; i < lines.size(); i++) {
      Matcher line = LINE.matcher(lines.get(i));
      if (!line.matches()) {
        throw new IOException("line " + (i + 1) + " is damaged");
      }
      Delay.Kind kind = Delay.Kind.named(line.group(1));
      if (kind != null) {
        delays.add(
            new Delay(
                kind,
                line.group(5),
                Duration.ofNanos(Long.parseLong(line.group(2))),
                Duration.ofNanos(Long.parseLong(line.group(3))),
                Long.parseLong(line.group(4))));
      }
    }
    return new DelayHistory(Long.parseLong(first.group(1)), delays);
  }
}
