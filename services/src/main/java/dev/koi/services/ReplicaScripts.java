package dev.koi.services;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.replication.OtherZone;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions.Replicated;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Looks for the scripts of a replicated service. In other services, files of these names mean
 * nothing.
 */
final class ReplicaScripts {

  private ReplicaScripts() {}

  /** Returns the settings with the scripts that are there, and adds the problems. */
  static ServiceConf inspect(Path folder, ServiceConf conf, List<ServiceProblem> problems)
      throws IOException {
    Replicated settings = conf.options().replication();
    if (settings == null) {
      return conf;
    }
    String source = ServiceMarker.isIn(folder) ? "the cluster definition" : ServiceConf.FILE_NAME;
    List<ReplicaAction> found = new ArrayList<>();
    for (ReplicaAction action : ReplicaAction.values()) {
      Path path = folder.resolve(action.word());
      ScriptFile file = ScriptFile.inspect(path);
      if (action == ReplicaAction.BACKUP && settings.backups() == null) {
        continue; // a file of that name may be anything
      }
      if (file != null) {
        found.add(action); // also a broken sync: to take it for absent would change how members are
        // counted
        var defect = file.defect();
        if (defect != null) {
          problems.add(
              ServiceProblem.of(
                      ProblemKind.SCRIPT_UNUSABLE.of(
                          path + " cannot be run: " + defect.cause(), defect.remedy()))
                  .from(path.toString()));
        }
      } else if (action == ReplicaAction.BACKUP && settings.backups() != null) {
        problems.add(
            ServiceProblem.of(
                ProblemKind.SCRIPT_UNUSABLE.of(
                    path + " is missing, so no backup is taken",
                    "add the script (docs/reference/replication.md), or remove the schedule from "
                        + source)));
      } else if (action == ReplicaAction.SYNC && !settings.synchronous()) {
        problems.add(
            ServiceProblem.of(
                ProblemKind.SERVICE_MISCONFIGURED.of(
                    "`synchronous false` has no effect without the script " + path,
                    "remove that line from " + source)));
      } else if (action == ReplicaAction.SYNC && settings.otherZone() == OtherZone.REQUIRE) {
        problems.add(
            ServiceProblem.of(
                ProblemKind.SERVICE_MISCONFIGURED.of(
                    "`other_zone require` has no effect without the script " + path,
                    "remove that line from " + source)));
      } else if (action == ReplicaAction.POSITION || action == ReplicaAction.FOLLOW) {
        problems.add(
            ServiceProblem.of(
                ProblemKind.SCRIPT_UNUSABLE.of(
                    path
                        + " is missing, so this node is no candidate: a replicated service needs"
                        + " it",
                    "add the script (docs/reference/replication.md), or remove `replicated true`"
                        + " from "
                        + source)));
      }
    }
    Replicated complete = settings.withScripts(found);
    return new ServiceConf(
        conf.options().withReplication(complete),
        conf.applies(),
        conf.errors(),
        conf.warnings(),
        conf.positions(),
        conf.slips());
  }
}
