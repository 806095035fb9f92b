package dev.koi.core.replica;

import dev.koi.core.message.Message;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;

/** What the daemon shall do for a {@link ReplicaRunner}. */
public sealed interface ReplicaOutput {

  /** Start a script in a session of its own, and report its end. */
  record Launch(long id, ServiceSpec service, ReplicaTask task) implements ReplicaOutput {}

  /** SIGTERM to the script's process group. */
  record Terminate(long id) implements ReplicaOutput {}

  /** SIGKILL to all that is left of the script's session. */
  record Kill(long id) implements ReplicaOutput {}

  /** Have the service's status checked at once. */
  record Recheck(ServiceName service) implements ReplicaOutput {}

  /** The same, but the last answer counts meanwhile. */
  record StatusDue(ServiceName service) implements ReplicaOutput {}

  record Send(NodeId to, Message message) implements ReplicaOutput {}

  /** A line for the log. */
  record Log(boolean warning, String text) implements ReplicaOutput {}
}
