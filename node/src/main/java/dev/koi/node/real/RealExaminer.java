package dev.koi.node.real;

import dev.koi.config.Configuration;
import dev.koi.config.doctor.MachineCheck;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.Examiner;
import dev.koi.wire.api.NodeFacts.FailedDelivery;
import dev.koi.wire.api.NodeFacts.Measurement;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** Runs each measurement on a thread of its own, without real-time priority. */
public final class RealExaminer implements Examiner {

  private final Supplier<List<FailedDelivery>> deliveries;

  public RealExaminer(Supplier<List<FailedDelivery>> deliveries) {
    this.deliveries = deliveries;
  }

  @Override
  public Future<Measurement> start(Configuration configuration, NodeName node) {
    FutureTask<Measurement> task =
        new FutureTask<>(() -> MachineCheck.measure(configuration, node).with(deliveries.get()));
    new BackgroundThreads("koi-doctor").newThread(task).start();
    return task;
  }
}
