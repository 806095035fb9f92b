package dev.koi.node.port;

import dev.koi.config.Configuration;
import dev.koi.core.name.NodeName;
import dev.koi.wire.api.NodeFacts.Measurement;
import java.util.concurrent.Future;

/** Measures this machine's disk and scripts for {@code koi doctor}. */
public interface Examiner {

  /** Never blocks. The loop only asks the future whether it is done. */
  Future<Measurement> start(Configuration configuration, NodeName node);
}
