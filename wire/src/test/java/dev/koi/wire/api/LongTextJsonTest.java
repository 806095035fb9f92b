package dev.koi.wire.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.store.Store;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/**
 * The JSON library writes and reads long strings in segments; no character may suffer at their
 * ends.
 */
class LongTextJsonTest {

  @Test
  void longestValuesOfEachKindOfCharacterComeBack() throws Exception {
    for (String unit :
        List.of("\u0001", "\"", "\\", "\n", "x", "ü", "€", "\u2028", "😀", "\u0001😀")) {
      for (String prefix : List.of("", "x", "xx", "xxx")) {
        int count = (Store.MAX_VALUE_BYTES - prefix.length()) / unit.getBytes(UTF_8).length;
        KvPair pair = new KvPair("k", prefix + unit.repeat(count));
        // In a new thread, because the library keeps a thread's buffers once they have grown.
        FutureTask<KvPair> again = new FutureTask<>(() -> ApiJson.pair(ApiJson.write(pair)));
        Thread.ofPlatform().start(again);
        assertThat(again.get().equals(pair)).as("%s behind '%s'", unit, prefix).isTrue();
      }
    }
  }
}
