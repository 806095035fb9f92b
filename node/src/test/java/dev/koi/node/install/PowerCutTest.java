package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.Target;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.wire.api.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An installation that ends at any step leaves the old or the new copy. */
class PowerCutTest {

  private static final String OLD =
      """
      service { start_timeout 7s }
      service app { priority 1 file a { text 1 } file c/a { text 1 } file real/a { text 1 } }
      service gone { file a { text 1 } }
      """;

  private static final String NEW =
      """
      service app { priority 2 file a/b { text 2 } link c { to real } file real/a { text 2 } }
      group web { service added { file a { text 2 } } }
      """;

  @TempDir Path folder;

  /** Its koi.conf is a link to a read-only file. */
  private TestNode node(String name) throws IOException {
    TestNode node = new TestNode(folder.resolve(name), "");
    Path real = Files.move(node.path("koi.conf"), folder.resolve(name + ".conf"));
    Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("r--------"));
    Files.createSymbolicLink(node.path("koi.conf"), real);
    node.apply(OLD);
    node.write("services/gone/db", "latest");
    node.write("services/.removed.gone/db", "older");
    return node;
  }

  @Test
  void theStartAfterACutAtAnyStepGivesTheNewCopy() throws IOException {
    TestNode whole = node("whole");
    whole.apply(NEW);
    Map<String, String> expected = whole.tree("");
    expected.remove("koi.conf");
    TestNode node = node("cut");
    Path journal = node.path("koi.conf.cluster/journal");
    PlanWriter.commit(node.plan(NEW), true);
    // Each start repeats the journal and gets one step further. A checkpoint shortens the journal.
    String before = Files.readString(journal);
    int steps = 0;
    while (!FileTransaction.advance(journal.getParent(), steps)) {
      String after = Files.readString(journal);
      steps = after.equals(before) ? steps + 1 : 0;
      before = after;
    }
    Map<String, String> found = node.tree("");
    assertThat(found.remove("koi.conf")).startsWith("-> ");
    assertThat(found).isEqualTo(expected).containsEntry("services/02-app/real/a", "rw-r--r-- 2");
    assertThat(node.read().configuration().groups().named()).containsKey(new GroupName("web"));
  }

  @Test
  void aCutBeforeTheJournalLeavesTheOldCopyAndTheNextAttemptWorks() throws IOException {
    TestNode node = node("a");
    Map<String, String> old = node.tree("");
    PlanWriter.commit(node.plan(NEW), true);
    Files.delete(node.path("koi.conf.cluster/journal"));
    FileTransaction.recover(node.local().copyFolder());
    Map<String, String> found = node.tree("");
    found.keySet().removeIf(name -> name.contains(".koi-new."));
    assertThat(found).isEqualTo(old);
    assertThat(node.apply(NEW)).containsExactly("app RESTART", "gone REMOVE", "added ADD");
    assertThat(node.tree("").keySet()).noneMatch(name -> name.contains(".koi-new."));
  }

  @Test
  void aJournalMayBeLargerThanAConfigurationFile() throws IOException {
    FileTransaction transaction = new FileTransaction(folder);
    Path absent = folder.resolve(("x".repeat(200) + "/").repeat(15));
    for (int i = 0; i < 400; i++) {
      transaction.delete(absent);
    }
    transaction.move(Files.writeString(folder.resolve("from"), "new"), folder.resolve("to"));
    transaction.commit();
    FileTransaction.recover(folder);
    assertThat(folder.resolve("to")).hasContent("new");
  }

  @Test
  void aCopyThatCannotBeWrittenIsReportedAndChangesNothing() throws Exception {
    TestNode node = node("a");
    node.write("groups", "a file where the folder belongs");
    Map<String, String> old = node.tree("");
    assertThat(install(node, "service app { file a { text 2 } }\ngroup web { }"))
        .isInstanceOf(DefinitionCopy.Failed.class);
    assertThat(node.tree("")).isEqualTo(old);
  }

  @Test
  void anUnexpectedErrorIsAnsweredToo() throws Exception {
    BlockingQueue<Event> inbox = new LinkedBlockingQueue<>();
    TestNode node = new TestNode(folder, "");
    try (DiskCopy copy = new DiskCopy(node.files, () -> null, inbox::add)) {
      copy.export(new Job<>(1));
      assertThat(((Event.JobEnded) inbox.take()).result())
          .isInstanceOf(DefinitionCopy.Failed.class);
    }
  }

  /** Returns the first failure, or else the result of the installation. */
  private static DefinitionCopy.Result install(TestNode node, String text) throws Exception {
    BlockingQueue<Event> inbox = new LinkedBlockingQueue<>();
    Bundle bundle = TestNode.cipher().seal(TestNode.parse(text));
    Target target = node.target(Target.Mode.ROLL_OUT, 2);
    try (DiskCopy copy = new DiskCopy(node.files, node::read, inbox::add)) {
      copy.plan(new Job<>(1), target, bundle, false);
      DefinitionCopy.Result result =
          (DefinitionCopy.Result) ((Event.JobEnded) inbox.take()).result();
      if (result instanceof DefinitionCopy.Planned planned) {
        copy.install(new Job<>(2), target, bundle, true, planned.plan().groups());
        return (DefinitionCopy.Result) ((Event.JobEnded) inbox.take()).result();
      }
      return result;
    }
  }
}
