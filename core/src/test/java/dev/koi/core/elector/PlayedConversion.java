package dev.koi.core.elector;

import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.ServiceChange;
import dev.koi.core.rollout.Upgrade;
import java.util.Collection;

/** An upgrade that converts the master's data (SAFETY D12). */
final class PlayedConversion extends PlayedOperation {

  private final Collection<ModelDatabase> nodes;

  PlayedConversion(Operation operation, Collection<ModelDatabase> nodes) {
    super(operation);
    this.nodes = nodes;
  }

  @Override
  ServiceChange.Kind stepOf(ModelDatabase node) {
    return operation.upgrade().stepOf(node.replica.name().equals(operation.node()), node.upgraded);
  }

  @Override
  String runScript(ModelDatabase node) {
    ServiceChange.Kind step = stepOf(node);
    if (step == ServiceChange.Kind.RESTART) {
      node.upgraded = true;
      return "restart with the new version";
    }
    if (step == ServiceChange.Kind.UPGRADE) {
      node.convert();
    }
    return operation.variables(7).get("KOI_UPGRADE");
  }

  @Override
  boolean stop() {
    Upgrade was = operation.upgrade();
    if (was.stage() == Upgrade.Stage.GRANT) {
      var next = new Upgrade(was.to(), null, Upgrade.Stage.WITHDRAW, was.epoch(), was.link());
      advance(Operation.ofUpgrade(operation.group(), operation.node(), next));
      return false;
    }
    nodes.forEach(ModelDatabase::undoConversion);
    return true;
  }
}
