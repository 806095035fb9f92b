package dev.koi.sim;

import static java.util.Objects.requireNonNull;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.core.lease.GroupClass;
import dev.koi.core.lease.Watchdog;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.node.base.ScsiPrograms;
import dev.koi.node.base.Settings;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Scripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A disk with SCSI reservations, and koi's script that works on it. */
final class SimScsiDisk {

  /** A key belongs to the connection that registered it, which ends with the boot. */
  private record Registration(String key, long boot) {}

  /** Each call of the script, as "node action". */
  final List<String> calls = new ArrayList<>();

  /** The nodes on which the device is missing. */
  final Set<String> unplugged = new TreeSet<>();

  /** The nodes that registered while they had something promoted. */
  final List<String> registeredAsMaster = new ArrayList<>();

  /** Runs the effect of a call, when its time has passed. */
  Consumer<Runnable> later = Runnable::run;

  boolean refusesFences;

  private final Configuration.Fence fence;
  private final Map<String, Registration> keys = new TreeMap<>();

  /** The number of each node's latest daemon: the calls of an earlier one end with it. */
  private final Map<String, Integer> daemons = new TreeMap<>();

  private boolean reserved;

  /** With a section for each of these nodes. */
  SimScsiDisk(String... nodes) {
    StringBuilder text =
        new StringBuilder("cluster { password long-enough-secret transport 192.0.2.1 }\n");
    text.append("fence {\ntimeout 3s\ndefaults {\nagent fence_scsi\ndevices /dev/shared\n}\n");
    for (String node : nodes) {
      text.append("node ").append(node).append(" { }\n");
    }
    Configuration configuration = Loader.parse("c", text + "}\n").configuration();
    fence = requireNonNull(requireNonNull(configuration).fence());
  }

  /** The same settings with class fence and this disk. */
  Settings configured(Settings s) {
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
    return s.with(new Configuration(c.node(), c.cluster(), c.service(), fenced, fence), s.keys());
  }

  /** The same ports for a new daemon of the node, with the script. */
  Ports connected(SimNode node, Ports p) {
    return new Ports(
        p.clock(),
        p.entropy(),
        p.datagrams(),
        p.names(),
        p.disk(),
        p.ledger(),
        scripts(node, p.scripts()),
        p.folders(),
        p.guards(),
        p.replies(),
        p.files(),
        p.journal(),
        p.measurements(),
        p.handovers());
  }

  boolean mayWrite(SimNode node) {
    return !reserved || isRegistered(node);
  }

  void removeKey(SimNode node) {
    keys.remove(node.name());
  }

  void clear() {
    keys.clear();
    reserved = false;
  }

  private boolean isRegistered(SimNode node) {
    Registration own = keys.get(node.name());
    return own != null && own.boot() == node.scripts().boots();
  }

  private Scripts scripts(SimNode node, Scripts real) {
    Integer daemon = daemons.merge(node.name(), 1, Integer::sum);
    long boot = node.scripts().boots();
    return new Scripts() {
      @Override
      public void launch(Launch launch) {
        int name = launch.command().indexOf(ScsiPrograms.NAME);
        if (name < 0) {
          real.launch(launch);
          return;
        }
        String action = launch.command().get(name + 1);
        calls.add(node.name() + " " + action);
        later.accept(() -> {
          if (boot == node.scripts().boots() && daemon.equals(daemons.get(node.name()))) {
            node.tell(new Event.Ended(launch.id(), run(node, action, launch.environment())));
          }
        });
      }

      @Override
      public void terminate(long id) {
        real.terminate(id);
      }

      @Override
      public void kill(Set<Long> ids) {
        real.kill(ids);
      }

      @Override
      public void survey(Set<Long> ids, long ticket) {
        real.survey(ids, ticket);
      }

      @Override
      public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
        real.left(group, epoch, kill, ticket);
      }
    };
  }

  private Ending.Report run(SimNode node, String action, Map<String, String> variables) {
    if (unplugged.contains(node.name())) {
      return exit(1, "/dev/shared does not exist");
    }
    if (action.equals("fence")) {
      return fence(node, variables);
    }
    if (action.equals("register") && (reserved || "".equals(variables.get("KOI_SCSI_MASTER")))) {
      String key = requireNonNull(variables.get("KOI_SCSI_KEY"));
      keys.put(node.name(), new Registration(key, node.scripts().boots()));
      reserved = true;
      if (node.scripts().isMaster()) {
        registeredAsMaster.add(node.name());
      }
    }
    return reserved && isRegistered(node) ? exit(0, "") : exit(10, "its key is not registered");
  }

  private Ending.Report fence(SimNode node, Map<String, String> variables) {
    if (refusesFences || !reserved || !isRegistered(node)) {
      return exit(1, "cannot remove the key");
    }
    List<String> spared = List.of(requireNonNull(variables.get("KOI_SCSI_SPARED")).split(" ", -1));
    keys.values().removeIf(registration -> !spared.contains(registration.key()));
    return exit(0, "");
  }

  private static Ending.Report exit(int code, String line) {
    return new Ending.Report(new Ending.Exited(code), List.of(line));
  }
}
