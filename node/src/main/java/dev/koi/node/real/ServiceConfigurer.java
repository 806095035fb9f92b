package dev.koi.node.real;

import dev.koi.config.info.Mistake;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.services.DatabaseTemplates;
import dev.koi.services.DeclaredScripts;
import dev.koi.services.FolderScan;
import dev.koi.services.ServiceChecks;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Applies a service's service.conf, if this machine has what it needs. For one thread; it blocks.
 */
final class ServiceConfigurer {

  private final GroupName group;
  private final RealScripts.@Nullable Home guard;
  private final ServiceChecks checks;

  ServiceConfigurer(GroupName group, RealScripts.@Nullable Home guard) {
    this.group = group;
    this.guard = guard;
    this.checks = new ServiceChecks(guard == null ? null : guard.guardBinary());
  }

  /**
   * The service with its settings.
   *
   * @param scripts the service as its scripts alone describe it
   * @param problems gets the reasons if the settings cannot be used
   */
  ServiceSpec configure(
      ServiceSpec scripts, FolderScan.Service found, List<ServiceProblem> problems) {
    reportSlips(found, problems);
    if (!found.conf().applies()) {
      return scripts;
    }
    ServiceChecks.Installed installed = checks.installed(found.conf(), found.path());
    List<String> errors = new ArrayList<>();
    installed.errors().forEach(error -> errors.add(error.toString()));
    ServiceSpec configured =
        scripts.with(
            DeclaredScripts.declared(
                found.path(), DatabaseTemplates.marked(found.path(), found.conf().options())));
    ServiceSpec adapted =
        configured.adapted(
            installed.promotable(), target(configured, installed), installed.timeouts());
    if (guard == null && adapted.needsGuard()) {
      errors.add(found.path() + " needs the program koi-guard, which is not installed");
    }
    for (String error : errors) {
      String text = "Not a candidate for " + group + ": " + error;
      String advice =
          "correct that, and see `koi config check` there; a running service keeps its settings";
      problems.add(
          ServiceProblem.of(
              ProblemKind.SERVICE_MISCONFIGURED.of(text, advice).ofService(found.name())));
    }
    return errors.isEmpty() ? adapted : configured.unusable();
  }

  private static void reportSlips(FolderScan.Service found, List<ServiceProblem> problems) {
    for (Mistake slip : found.slips()) {
      if (problems.stream().noneMatch(known -> slip.at().file().equals(known.source()))) {
        problems.add(problem(slip, ServiceProblem.Impact.DEGRADED));
      }
    }
    // A service with a doubtful duration runs as it always did, and must not hold up an upgrade.
    ServiceProblem.Impact impact =
        found.conf().applies() ? ServiceProblem.Impact.NOTICE : ServiceProblem.Impact.DEGRADED;
    found.conf().slips().forEach(slip -> problems.add(problem(slip, impact)));
  }

  private static ServiceProblem problem(Mistake slip, ServiceProblem.Impact impact) {
    return new ServiceProblem(
        impact,
        ProblemKind.SERVICE_MISCONFIGURED.of(
            slip.toString(), "correct that, and see `koi config check` there"));
  }

  private String target(ServiceSpec service, ServiceChecks.Installed installed) {
    if (guard != null && service.options().type() instanceof ServiceType.Run) {
      // Hashed, because the two names together may be too long for a file.
      byte[] name = (group + "/" + service.name()).getBytes(StandardCharsets.UTF_8);
      return guard
          .runDir()
          .toAbsolutePath()
          .resolve("programs/" + UUID.nameUUIDFromBytes(name))
          .toString();
    }
    Path agent = installed.agent();
    return agent == null ? "" : agent.toString();
  }
}
