package dev.koi.sim;

import static java.util.Objects.requireNonNull;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** ClusterLabs agents and their devices, which carry out an order even if its sender has died. */
final class PowerControllers {
  /** What the agents were asked, such as "off b". */
  final List<String> requests = new ArrayList<>();

  /** The nodes whose request of {@code monitor} hangs, and has not been killed. */
  final Set<String> sessions = new HashSet<>();

  /** How long switching off takes, and switching on again. */
  Duration step = Duration.ofSeconds(20);

  /** So many of the next requests fail. */
  int failures;

  String cause = "Unable to log in";

  boolean monitorHangs;

  /** Agents for a, b and c, with koi's defaults but for these lines. */
  static Configuration.Fence section(String lines) {
    String text =
        """
        cluster { password long-enough-secret transport 192.0.2.1 }
        fence {
          defaults { agent /simulated/fence }
          node a { plug a }
          node b { plug b }
          node c { plug c }
          %s
        }
        """
            .formatted(lines);
    return requireNonNull(requireNonNull(Loader.parse("c", text).configuration()).fence());
  }

  List<String> orders() {
    return requests.stream().filter(request -> !request.startsWith("monitor")).toList();
  }

  Scripts scripts(Scripts real, SimNode node, Distance world) {
    return new ForwardingScripts(real) {
      private long hanging;

      @Override
      public void launch(Launch launch) {
        String input = launch.environment().get("KOI_FENCE_INPUT");
        if (input == null || !input.startsWith("plug=")) {
          super.launch(launch);
          return;
        }
        List<String> values = input.lines().map(line -> line.split("=", 2)[1]).toList();
        String action = values.getLast();
        SimNode target = world.nodes.get(values.getFirst().charAt(0) - 'a');
        requests.add(action + " " + target.name());
        if (failures > 0) {
          failures--;
          end(launch, Duration.ofMillis(100), 1, cause);
        } else if (!action.equals("monitor")) {
          world.timeline.after(step.toNanos(), target::crash);
          end(launch, step.multipliedBy(action.equals("reboot") ? 2 : 1).plusMillis(1), 0);
        } else if (monitorHangs) {
          hanging = launch.id();
          sessions.add(node.name());
        } else {
          end(launch, Duration.ofMillis(100), 0);
        }
      }

      @Override
      public void kill(Set<Long> ids) {
        if (ids.contains(hanging)) {
          sessions.remove(node.name());
        }
        super.kill(ids);
      }

      private void end(Launch launch, Duration after, int code, String... lines) {
        Ending.Report report = new Ending.Report(new Ending.Exited(code), List.of(lines));
        world.timeline.after(
            after.toNanos(), () -> node.tell(new Event.Ended(launch.id(), report)));
      }
    };
  }
}
