package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The folders of many groups behind one inotify instance. Nothing is rescanned unasked here. */
@Timeout(60)
class RealFoldersTest {

  private static final GroupName DB = new GroupName("db");
  private static final GroupName WEB = new GroupName("web");

  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  @AutoClose private final RealFolders folders;
  private final Path root;

  RealFoldersTest(@TempDir Path root) throws IOException {
    this.root = root;
    this.folders = new RealFolders(Duration.ofDays(1), null, events::add);
  }

  @Test
  void aChangeIsReportedForItsOwnGroupAmong255() throws IOException, InterruptedException {
    for (int i = 0; i < 255; i++) {
      folders.watch(new GroupName("g" + i), source(Files.createDirectory(root.resolve("g" + i))));
    }
    Set<GroupName> read = new HashSet<>();
    while (read.size() < 255) {
      read.add(next().group());
    }
    Files.createDirectory(root.resolve("g200/web"));
    Event.Found found = (Event.Found) next();
    assertThat(found.group()).isEqualTo(new GroupName("g200"));
    assertThat(found.services()).hasSize(1);
  }

  @Test
  void aSharedFolderStaysWatchedWhenOneGroupLeaves() throws IOException, InterruptedException {
    folders.watch(DB, source(root));
    folders.watch(WEB, source(root));
    GroupName first = next().group();
    assertThat(Set.of(first, next().group())).containsExactlyInAnyOrder(DB, WEB);
    folders.unwatch(DB);
    for (String service : new String[] {"one", "two"}) {
      Files.createDirectory(root.resolve(service));
      assertThat(next().group()).isEqualTo(WEB);
    }
  }

  @Test
  void aFolderThatDoesNotExistIsReportedAsMissing() throws InterruptedException {
    folders.watch(DB, source(root.resolve("none")));
    assertThat(((Event.Unread) next()).missing()).isTrue();
  }

  private Event.Look next() throws InterruptedException {
    return (Event.Look) events.take();
  }

  private static Source source(Path folder) {
    return new Source(GroupSpec.Type.SCRIPT, folder.toString(), folder.toString(), "/run/koi");
  }
}
