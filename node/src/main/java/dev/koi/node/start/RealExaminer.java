package dev.koi.node.start;

import dev.koi.config.Configuration;
import dev.koi.config.doctor.Machine;
import dev.koi.config.doctor.MachineCheck;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.runner.Lack;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.node.install.ServiceLogs;
import dev.koi.node.metrics.Scrapes;
import dev.koi.node.notify.DeliveryFailures;
import dev.koi.node.notify.TestAlert;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Event;
import dev.koi.node.port.Examiner;
import dev.koi.node.port.Job;
import dev.koi.services.template.InstalledServices;
import dev.koi.wire.api.AlertTestView;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs each measurement and test on a thread of its own, without real-time priority. */
final class RealExaminer implements Examiner {

  private final DeliveryFailures deliveries;
  private final Scrapes scrapes;
  private final Consumer<Event> inbox;

  RealExaminer(DeliveryFailures deliveries, Scrapes scrapes, Consumer<Event> inbox) {
    this.inbox = inbox;
    this.deliveries = deliveries;
    this.scrapes = scrapes;
  }

  @Override
  public void measure(
      Job<Measured> job,
      Configuration configuration,
      NodeName node,
      Map<GroupName, Map<ServiceName, List<Lack>>> lacks) {
    Callable<Measurement> work =
        () ->
            MachineCheck.measure(configuration, node)
                .with(deliveries.list(), setup(configuration, node, lacks));
    run(job, () -> new Measured(work.call(), ""), why -> new Measured(null, why));
  }

  private @Nullable NodeSetup setup(
      Configuration configuration,
      NodeName node,
      Map<GroupName, Map<ServiceName, List<Lack>>> lacks) {
    try {
      return new NodeSetup(
          configuration.cluster().hasStore(),
          Machine.here().isVirtual(),
          configuration.fence() != null,
          configuration.cluster().tiebreak() == Tiebreak.FENCE,
          configuration.node().guards().reboot(),
          TestAlert.hasReceiver(configuration.notifications()),
          scrapes.isRegular(),
          InstalledServices.of(
              configuration,
              node,
              (group, name) -> lacks.getOrDefault(group, Map.of()).getOrDefault(name, List.of())));
    } catch (IOException _) {
      return null; // The measurement names the folder, and the list says that it leaves this node
      // out.
    }
  }

  @Override
  public void testAlerts(Job<Response> job, Configuration configuration, NodeName node) {
    Callable<AlertTestView> work = () -> TestAlert.send(configuration, node.text(), scrapes);
    run(
        job,
        () -> Response.done(DefinitionJson.pack(AlertTestView.class, work.call())),
        why -> Response.refused(Refusal.FAILED, "the test failed: " + why));
  }

  @Override
  public void readLogs(
      Job<Response> job,
      Configuration configuration,
      NodeName node,
      LogQuery query,
      List<ServiceSpec> services) {

    run(
        job,
        () ->
            new ServiceLogs(node.text(), query).read(services, Logging.fileOf(configuration, node)),
        why -> Response.refused(Refusal.FAILED, "reading failed: " + why));
  }

  private <R> void run(Job<R> job, Callable<R> work, Function<String, R> failure) {
    new BackgroundThreads("koi-doctor")
        .newThread(() -> inbox.accept(job.run(work, failure)))
        .start();
  }
}
