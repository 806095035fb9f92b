package dev.koi.node.real;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Watches the folder of each group. */
public final class RealFolders implements Folders, AutoCloseable {

  /** Beyond this many folders the periodic scans are spaced out, so that their total cost stays. */
  private static final int FOLDERS_PER_INTERVAL = 20;

  private final DirectoryWatcher watcher;
  private final Duration rescan;
  private final @Nullable Path guard;
  private final Consumer<Event> inbox;
  private final Map<GroupName, ServiceWatch> watches = new ConcurrentHashMap<>();

  /**
   * Watches nothing yet.
   *
   * @param rescan how often a folder is read although the kernel reported no change
   * @param guard koi-guard, which runs control scripts; null if it is not installed
   * @throws IOException if the kernel has no inotify instance left
   */
  public RealFolders(Duration rescan, @Nullable Path guard, Consumer<Event> inbox)
      throws IOException {
    this.guard = guard;
    this.watcher = DirectoryWatcher.open();
    this.rescan = rescan;
    this.inbox = inbox;
  }

  @Override
  public void watch(GroupName group, Source source) {
    unwatch(group);
    if (source.type() == GroupSpec.Type.PACKAGE) {
      PackageScanner script = new PackageScanner(group, Path.of(source.folder()), guard);
      watches.put(
          group, ServiceWatch.begin(watcher, script.folder(), script::scan, this::rescan, inbox));
      return;
    }
    RealScripts.Home home =
        guard == null ? null : new RealScripts.Home(guard, Path.of(source.runDir()));
    ServiceFolder folder =
        new ServiceFolder(group, Path.of(source.folder()), Path.of(source.workingDir()), home);
    watches.put(
        group, ServiceWatch.begin(watcher, folder.path(), folder::scan, this::rescan, inbox));
  }

  @Override
  public void readPackage(long ticket, GroupName group, String folder, Set<NodeName> nodes) {
    PackageScanner script = new PackageScanner(group, Path.of(folder), guard);
    Thread.ofVirtual().name("koi-package").start(() -> inbox.accept(script.read(ticket, nodes)));
  }

  /** Reads a package's control script once. It blocks. */
  public static Event.Look scanPackage(GroupName group, Path folder, Path guard) {
    return new PackageScanner(group, folder, guard).scan();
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
