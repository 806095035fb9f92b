package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallNotesTest {
  private static final String SHOP =
      "group app { %s service shop { type systemd  unit shop.service %s } }";

  @Test
  void aNewUnitOnTheMasterIsNamedUnlessEitherAdviceIsTaken(@TempDir Path folder)
      throws IOException {
    TestNode node = new TestNode(folder, "");
    assertThat(StallNotes.of(node.plan(SHOP.formatted("profile normal", ""))))
        .singleElement()
        .asString()
        .startsWith("note: koi cannot suspend shop, so a stall of 800 ms stops all of group app.")
        .contains("`role any`", "`profile relaxed`");
    assertThat(StallNotes.of(node.plan(SHOP.formatted("profile normal", "role any")))).isEmpty();
    assertThat(StallNotes.of(node.plan(SHOP.formatted("profile relaxed", "")))).isEmpty();
    node.apply(SHOP.formatted("profile normal", ""));
    assertThat(StallNotes.of(node.plan(SHOP.formatted("profile normal", "fall 2")))).isEmpty();
  }
}
