package dev.koi.core.elector;

import dev.koi.core.Transcripts;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Where several groups are placed. {@link GroupCluster} describes the notation. */
class GroupTranscriptTest {

  static List<String> transcripts() throws IOException {
    return Transcripts.named("groups");
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void decidesAsWritten(String name) throws IOException {
    Transcripts.check(name, new GroupCluster()::play);
  }
}
