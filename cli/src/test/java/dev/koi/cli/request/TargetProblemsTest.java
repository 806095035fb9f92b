package dev.koi.cli.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.StatusView.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

class TargetProblemsTest {
  @Test
  void onlyTheTargetsOwnProblemsCount() {
    List<Problem> problems =
        List.of(
            new Problem("lacks a library", "a", null, null),
            new Problem("has a copy", "a", null, null).asNotice(),
            new Problem("is full", "b", null, null),
            new Problem("no quorum", null, null, null));
    assertThat(TargetProblems.of(problems, "a")).containsExactly("lacks a library");
    assertThat(TargetProblems.of(problems, null)).isEmpty();
  }
}
