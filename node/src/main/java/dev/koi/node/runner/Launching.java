package dev.koi.node.runner;

import dev.koi.core.lease.RunnerLease;
import dev.koi.core.message.Action;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.reason.RunnerReason;
import dev.koi.core.replica.ReplicaRunner;
import dev.koi.core.runner.DemoteReason;
import dev.koi.core.runner.RunnerAction;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.tenure.GiveUp;
import dev.koi.core.tenure.Tenure;
import dev.koi.core.time.Moment;
import dev.koi.node.events.ScriptRuns;
import dev.koi.node.guarding.GuardSide;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Does what the runner of a group has decided: scripts begin in their trees, and are told of the lease. */
record Launching(
    Scripts scripts,
    boolean guarded,
    GuardSide guards,
    GroupName group,
    ScriptRuns runs,
    EarlyProbes probes,
    IntSupplier featureLevel,
    LongSupplier leaseWaitMillis,
    BiFunction<ServiceName, Moment, Map<String, String>> peers,
    Function<Moment, Map<String, String>> distant,
    Function<ServiceName, Scripts.Tree> baseTree,
    LongSupplier linkWaitMillis) {

  /** With {@code fence}, a package's promote calls the script's {@code fence} before its {@code start}. */
  void act(
      RunnerAction action,
      Tenure tenure,
      @Nullable NodeName master,
      boolean fence,
      ReplicaRunner replica,
      Moment now) {
    switch (action) {
      case RunnerAction.Launch l -> launch(l, tenure, master, fence, replica, now);
      case RunnerAction.Terminate t -> scripts.terminate(t.id());
      case RunnerAction.Kill k -> scripts.kill(k.ids());
      case RunnerAction.Survey s -> scripts.survey(s.ids(), s.ticket());
    }
  }

  /** Starts a replication script. Positions are read every few seconds, so they stay out of the log. */
  void launch(
      long id, ServiceSpec service, ReplicaAction action, Map<String, String> environment, Tenure tenure) {
    List<String> command = service.asUser(List.of(service.folder() + "/" + action.word()));
    String label = action == ReplicaAction.POSITION ? Scripts.UNLOGGED : service.name() + " " + action.word();
    Scripts.Place place = place(service.name(), Action.STATUS, tenure); // the base tree
    scripts.launch(new Scripts.Launch(id, command, service.folder(), environment, label, place));
  }

  private void launch(
      RunnerAction.Launch l,
      Tenure tenure,
      @Nullable NodeName master,
      boolean fence,
      ReplicaRunner replica,
      Moment now) {
    boolean confirms =
        l.reason() instanceof RunnerReason.Runs run && run.why() == RunnerReason.Why.TO_CONFIRM;
    if (confirms) {
      guards.peek(); // the launcher obeys in order, so its answer need not be waited for
    }
    String label = l.service() + " " + l.action().word();
    Map<String, String> environment = new TreeMap<>(l.environment());
    environment.put("KOI_MASTER", master == null ? "" : master.text());
    environment.put("KOI_LEASE_MS", Long.toString(tenure.millisLeft(now)));
    if (l.command().getFirst().equals(Scripts.LAUNCHER)
        && List.of("vip", "link").contains(l.command().get(1))) {
      environment.put("KOI_LINK_WAIT_MS", Long.toString(linkWaitMillis.getAsLong()));
    }
    if (l.action() == Action.STATUS) {
      environment.put("KOI_FEATURE_LEVEL", Integer.toString(featureLevel.getAsInt()));
      environment.put("KOI_LEASE_WAIT_MS", Long.toString(leaseWaitMillis.getAsLong()));
      if (replica.awaitsNextMaster(l.service())) {
        environment.put("KOI_MASTER", "");
      }
    }
    if (l.action() == Action.STATUS || l.action() == Action.START || l.action() == Action.PROMOTE) {
      environment.putAll(peers.apply(l.service(), now));
    }
    if (l.action() == Action.DEMOTE) {
      environment.putAll(distant.apply(now));
    }
    if (l.action() == Action.PROMOTE) {
      environment.putAll(replica.promoteVariables(l.service()));
      environment.putAll(probes.take(l, now));
    }
    if (tenure.givingUp() == GiveUp.UNFIT) { // the group's runner cannot tell this from a recall
      environment.replace("KOI_REASON", DemoteReason.MOVE.word(), DemoteReason.FAILURE.word());
    }
    if (fence && l.action() == Action.PROMOTE) {
      environment.put("KOI_PACKAGE_FENCE", "1"); // read by guard/service/package.c
    }
    if (l.action() != Action.STATUS) {
      runs.began(group, l.id(), l.service(), l.action().word(), now);
    }
    Scripts.Place place = place(l.service(), l.action(), tenure);
    boolean takesDown = confirms || l.action() == Action.DEMOTE || l.action() == Action.STOP;
    scripts.launch(new Scripts.Launch(l.id(), l.command(), l.folder(), environment, label, place, takesDown));
  }

  /** In which tree a script runs; null: in none. */
  private Scripts.@Nullable Place place(ServiceName service, Action action, Tenure tenure) {
    if (!guarded) {
      return null;
    }
    RunnerLease lease = tenure.lease();
    Epoch held = lease == null ? tenure.marks().dead().next() : lease.epoch();
    return action == Action.PROMOTE
        ? new Scripts.Place(group, Scripts.Tree.PROMOTED, held)
        : new Scripts.Place(group, baseTree.apply(service), held.max(guards.ended().next()));
  }
}
