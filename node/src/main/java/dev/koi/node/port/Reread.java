package dev.koi.node.port;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.Stated;
import dev.koi.core.name.NodeName;
import dev.koi.wire.seal.KeyRing;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the configuration's files say now. */
public sealed interface Reread {

  /** Nothing that can be used: each line is a mistake, for a person. */
  record Mistakes(List<String> lines) implements Reread {

    public Mistakes {
      lines = List.copyOf(lines);
    }
  }

  /**
   * All that a node is to run by.
   *
   * @param stated the configuration key by key
   * @param warnings for a person
   */
  record Fresh(
      Configuration configuration, Stated stated, NodeName name, KeyRing keys, List<String> warnings)
      implements Reread {

    public Fresh {
      warnings = List.copyOf(warnings);
    }

    /** Null unless this node is a client of etcd: runners are not. */
    public @Nullable EtcdConfig etcd() {
      return configuration.node().elector() ? configuration.cluster().etcd() : null;
    }
  }
}
