package dev.koi.sim;

import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node's launcher on which one script fails, or hangs until it is terminated. */
final class ScriptFaults {

  /** How the path of such a script ends; null: there is none. */
  @Nullable String failing;

  @Nullable String hanging;

  private final Set<Long> hung = new HashSet<>();

  private ScriptFaults() {}

  /** Restarts the node's daemon with it. */
  static ScriptFaults on(GroupCluster cluster, String name) {
    ScriptFaults faults = new ScriptFaults();
    SimNode here = cluster.node(name);
    cluster.ports =
        (node, ports) ->
            node == here ? Exchanged.scripts(ports, faults.launcher(node, ports.scripts())) : ports;
    cluster.restart(name);
    return faults;
  }

  private Scripts launcher(SimNode node, Scripts real) {
    return new ForwardingScripts(real) {
      @Override
      public void launch(Launch launch) {
        String path = launch.command().getFirst();
        if (failing != null && path.endsWith(failing)) {
          fail(launch.id());
        } else if (hanging != null && path.endsWith(hanging)) {
          hung.add(launch.id());
        } else {
          super.launch(launch);
        }
      }

      @Override
      public void terminate(long id) {
        if (hung.remove(id)) {
          fail(id);
        } else {
          super.terminate(id);
        }
      }

      private void fail(long id) {
        node.tell(new Event.Ended(id, new Ending.Report(new Ending.Exited(1), List.of())));
      }
    };
  }
}
