package dev.koi.sim;

import dev.koi.config.Configuration;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.runner.Ending;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A fence agent that turns simulated machines off, or fails; the group is of class fence. */
final class Agent {

  /** The nodes that it was asked to fence. */
  final List<String> asked = new ArrayList<>();

  /** It was killed, for it took too long. */
  int killed;

  /** How often that was asked for. */
  int killings;

  /** Of whom it turned off, those that were master just then. */
  final List<String> masters = new ArrayList<>();

  Configuration.Fence fence =
      new Configuration.Fence(List.of("/usr/sbin/fence", "--off"), Duration.ofSeconds(30), Map.of());

  /** Runs the agents of {@link PowerControllers#section}. */
  final PowerControllers controllers = new PowerControllers();

  Duration takes = Duration.ofMillis(500);
  boolean works = true;
  boolean hangs;

  /** The nodes on which every service fails, as a virtual IP does without its link. */
  final Set<String> unplugged = new HashSet<>();

  /** On so many machines it fails, the first ones that begin it, whatever it does elsewhere. */
  int failsOn;

  private final List<SimNode> callers = new ArrayList<>();

  private final Set<Long> begun = new HashSet<>();
  private final Set<Long> hung = new HashSet<>();

  Settings settings(Settings s) {
    Configuration c = s.configuration();
    Configuration.Time t = c.time();
    Configuration.Time fenced =
        new Configuration.Time(
            t.profile(),
            t.lease().as(GroupClass.FENCE, new Watchdog(Duration.ofSeconds(1))),
            t.heartbeat(),
            t.statusInterval(),
            t.firstPromotionWait(),
            t.startupTolerance(),
            t.initialPromotionDelay(),
            t.autoRecoverTime(),
            t.failcountReset(),
            t.failurePromotionTimeout(),
            t.election());
    Configuration with =
        new Configuration(c.node(), c.cluster(), c.service(), fenced, fence);
    return new Settings(
        with, s.name(), s.keys(), s.transport(), s.boot(), s.machine(), s.version());
  }

  Scripts scripts(Scripts real, SimNode node, Distance far) {
    return new ForwardingScripts(controllers.scripts(real, node, far)) {
      @Override
      public void launch(Launch launch) {
        if (launch.command().getFirst().equals("/usr/sbin/fence")) {
          fence(launch, node, far);
        } else if (unplugged.contains(node.name()) && launch.label().matches(".* (start|status)")) {
          Ending.Report report = new Ending.Report(new Ending.Exited(1), List.of("no link"));
          far.timeline.after(1, () -> node.tell(new Event.Ended(launch.id(), report)));
        } else {
          super.launch(launch);
        }
      }

      @Override
      public void kill(Set<Long> ids) {
        killings += ids.stream().anyMatch(begun::contains) ? 1 : 0;
        killed += ids.stream().anyMatch(hung::remove) ? 1 : 0;
        super.kill(ids);
      }
    };
  }

  private void fence(Scripts.Launch launch, SimNode node, Distance far) {
    String victim = launch.command().getLast();
    asked.add(victim);
    begun.add(launch.id());
    if (hangs) {
      hung.add(launch.id());
      return;
    }
    if (!callers.contains(node)) {
      callers.add(node);
    }
    boolean does = works && callers.indexOf(node) >= failsOn;
    far.timeline.after(
        takes.toNanos(),
        () -> {
          if (does) {
            far.nodes.stream()
                .filter(n -> n.name().equals(victim) && n.scripts().isMaster())
                .forEach(n -> masters.add(n.name()));
            far.nodes.stream().filter(n -> n.name().equals(victim)).forEach(SimNode::crash);
          }
          Ending ending = new Ending.Exited(does ? 0 : 1);
          node.tell(new Event.Ended(launch.id(), new Ending.Report(ending, List.of("no answer"))));
        });
  }
}
