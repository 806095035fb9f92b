package dev.koi.node.real;

import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Watches the folder of each group. */
public final class RealFolders implements Folders, AutoCloseable {

  /** Beyond this many folders the periodic scans are spaced out, so that their total cost stays. */
  private static final int FOLDERS_PER_INTERVAL = 20;

  private final DirectoryWatcher watcher;
  private final Duration rescan;
  private final Consumer<Event> inbox;
  private final Map<GroupName, ServiceWatch> watches = new ConcurrentHashMap<>();

  /**
   * Watches nothing yet.
   *
   * @param rescan how often a folder is read although the kernel reported no change
   * @throws IOException if the kernel has no inotify instance left
   */
  public RealFolders(Duration rescan, Consumer<Event> inbox) throws IOException {
    this.watcher = DirectoryWatcher.open();
    this.rescan = rescan;
    this.inbox = inbox;
  }

  @Override
  public void watch(GroupName group, Source source) {
    unwatch(group);
    ServiceFolder folder = new ServiceFolder(group, Path.of(source.folder()), Path.of(source.workingDir()));
    watches.put(group, ServiceWatch.begin(watcher, folder.path(), folder::scan, this::rescan, inbox));
  }

  private Duration rescan() {
    return rescan.multipliedBy(Math.max(1, Math.ceilDiv(watches.size(), FOLDERS_PER_INTERVAL)));
  }

  @Override
  public void unwatch(GroupName group) {
    ServiceWatch watch = watches.remove(group);
    if (watch != null) {
      watch.close();
    }
  }

  @Override
  public void close() throws IOException {
    watches.values().forEach(ServiceWatch::close);
    watcher.close();
  }
}
