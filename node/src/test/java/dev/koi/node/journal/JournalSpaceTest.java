package dev.koi.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.Stored;
import dev.koi.core.raft.Write;
import dev.koi.wire.journal.Note;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalSpaceTest {

  @Test
  void entriesGoOnWhenOthersHaveFilledTheDisk(@TempDir Path folder) throws Exception {
    SmallFileSystem.run(JournalSpaceTest.class, folder);
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    MemberId self = new MemberId(new NodeName("a"), new UUID(1, 1));
    try (JournalFolder journal = JournalFolder.open(folder)) {
      journal.begin(
          new Note.Identity(new UUID(9, 9), self), Stored.founder(Members.of(List.of(self))));
      SmallFileSystem.fill(folder);
      for (long next = 1; next <= 1000; next++) {
        journal.write(List.of(new Write.Append(FullDiskTest.entries(next, next))));
      }
      journal.flush();
    }
    try (JournalFolder again = JournalFolder.open(folder)) {
      assertThat(again.stored().entries()).isEqualTo(FullDiskTest.entries(1, 1000));
    }
  }
}
