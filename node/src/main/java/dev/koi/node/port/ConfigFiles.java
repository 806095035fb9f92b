package dev.koi.node.port;

import dev.koi.wire.config.Changed;
import dev.koi.wire.config.PeersFile;
import java.util.List;

/** The configuration's files, and what follows them that is not the daemon's own. */
public interface ConfigFiles {

  /** Reads them again; exactly one {@link Event.Reread} of this ticket follows. */
  void read(long ticket);

  /** The keys that mean something else there than in what this node goes by now. */
  List<Changed> changes(Reread.Fresh fresh);

  /** What was read counts from now on, in place: the log follows. */
  void taken(Reread.Fresh fresh);

  /** Replaces the peers file, durably; exactly one {@link Event.FileSaved} of this ticket follows. */
  void savePeers(PeersFile peers, long ticket);
}
