package dev.koi.node.port;

import dev.koi.config.Configuration;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Lack;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.Response;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Examines this machine, outside the event loop. */
public interface Examiner {

  /** A measurement, or else why there is none. */
  record Measured(@Nullable Measurement value, String failure) {}

  /** Measures the disk, the scripts and the set-up for {@code koi doctor}. */
  void measure(
      Job<Measured> job,
      Configuration configuration,
      NodeName node,
      Map<GroupName, Map<ServiceName, List<Lack>>> lacks);

  /** Reads the logs of these services, and packs the answer. */
  void readLogs(
      Job<Response> job,
      Configuration configuration,
      NodeName node,
      LogQuery query,
      List<ServiceSpec> services);

  /** Sends a test alert in each way that this node has, and packs the answer. */
  void testAlerts(Job<Response> job, Configuration configuration, NodeName node);
}
