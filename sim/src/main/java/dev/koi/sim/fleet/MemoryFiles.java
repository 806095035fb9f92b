package dev.koi.sim.fleet;

import dev.koi.config.Changed;
import dev.koi.config.PeersFile;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Reread;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A state folder in memory, and a configuration that cannot be reloaded. */
final class MemoryFiles implements Disk, ConfigFiles {

  private final Consumer<Event> inbox;
  private final Map<String, byte[]> files = new HashMap<>();

  MemoryFiles(Consumer<Event> inbox) {
    this.inbox = inbox;
  }

  @Override
  public byte @Nullable [] read(String name) {
    return files.get(name);
  }

  @Override
  public void read(long ticket) {
    inbox.accept(
        new Event.Reread(ticket, new Reread.Mistakes(List.of("a light runner cannot reload"))));
  }

  @Override
  public void save(String name, byte[] content, long ticket) {
    files.put(name, content);
    inbox.accept(new Event.Saved(ticket));
  }

  @Override
  public List<Changed> changes(Reread.Fresh fresh) {
    return List.of();
  }

  @Override
  public void taken(Reread.Fresh fresh) {}

  @Override
  public void savePeers(PeersFile peers, Job<Optional<String>> job) {
    inbox.accept(job.ended(Optional.empty()));
  }
}
