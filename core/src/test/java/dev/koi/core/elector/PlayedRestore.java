package dev.koi.core.elector;

import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.ServiceChange;

/** A restore, which keeps the first records of one node. */
final class PlayedRestore extends PlayedOperation {

  private final int kept;

  PlayedRestore(Operation operation, int kept) {
    super(operation);
    this.kept = kept;
  }

  @Override
  ServiceChange.Kind stepOf(ModelDatabase node) {
    return operation.concerns(node.replica.name()) ? Procedure.of(operation).step() : null;
  }

  @Override
  String runScript(ModelDatabase node) {
    if (Procedure.of(operation).step() == ServiceChange.Kind.RESTORE) {
      node.wipe(kept);
      node.restored = true;
    }
    return operation.variables(7).get("KOI_RESTORE");
  }
}
