package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.services.ServiceChecks;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StallNotesTest {

  private static final String SHOP =
      "group app { %s service shop { type systemd  unit shop.service %s } }";

  @Test
  void aNewUnitOnTheMasterIsNamedUnlessEitherAdviceIsTaken(@TempDir Path folder) throws Exception {
    TestNode node = new TestNode(folder, "");

    assertThat(notes(node, "profile normal", ""))
        .singleElement()
        .asString()
        .startsWith("note: koi cannot suspend shop, so a stall of 800 ms stops all of group app.")
        .contains("`role any`", "`profile relaxed`");
    assertThat(notes(node, "profile normal", "role any")).isEmpty();
    assertThat(notes(node, "profile relaxed", "")).isEmpty();

    node.apply(SHOP.formatted("profile normal", ""));
    assertThat(notes(node, "profile normal", "fall 2")).isEmpty();
  }

  @Test
  void theKeyIsOfferedWithItsPriceAndRestartsTheService(@TempDir Path folder) throws Exception {
    TestNode node = withStore(folder);

    assertThat(notes(node, "", ""))
        .singleElement()
        .asString()
        .contains("With `suspend true`", "killed without its stop");
    assertThat(notes(node, "", "suspend true")).isEmpty();
    assertThat(notes(node, "", "suspend false")).isEmpty();
    assertThat(notes(node, "class crash-only", "suspend true"))
        .containsExactly(
            "note: `suspend true` of shop has no effect in group app, because the class is"
                + " crash-only");

    node.apply(SHOP.formatted("", ""));
    assertThat(node.apply(SHOP.formatted("", "suspend true"))).containsExactly("shop RESTART");
  }

  @Test
  void aChangeThatEndsTheSuspensionsSaysWhy(@TempDir Path folder) throws Exception {
    TestNode node = withStore(folder);
    node.apply(SHOP.formatted("", "suspend true"));

    assertThat(notes(node, "", "suspend true  fall 2")).isEmpty();
    assertThat(notes(node, "service disk { leftover /srv/shop }", "suspend true"))
        .singleElement()
        .asString()
        .contains("this ends the suspensions of group app, because disk has the mount /srv/shop");
    assertThat(notes(node, "class crash-only", "suspend true"))
        .singleElement()
        .asString()
        .contains("this ends the suspensions of group app, because the class is crash-only");
  }

  private static TestNode withStore(Path folder) throws IOException {
    TestNode node = new TestNode(folder, "");
    Path file = node.files.getFirst();
    Files.writeString(
        file,
        Files.readString(file).replace("cluster {", "cluster { electors a transport 10.0.0.1"));
    return node;
  }

  private static List<String> notes(TestNode node, String ofGroup, String ofService)
      throws TemplateException, IOException {
    CopyPlan plan = node.plan(SHOP.formatted(ofGroup, ofService));
    assertThat(plan.errors).isEmpty();
    return StallNotes.of(plan, new ServiceChecks(null), node.path("scratch"));
  }
}
