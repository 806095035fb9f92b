package dev.koi.cli.command;

import dev.koi.config.Configuration;
import dev.koi.config.Problem;
import dev.koi.config.Severity;
import dev.koi.config.ShortLeases;
import dev.koi.config.Suspicion;
import dev.koi.config.info.Mistake;
import dev.koi.core.gateway.GatewayServices;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.services.FolderScan;
import dev.koi.services.LapseOutlook;
import dev.koi.services.LeaseGaps;
import dev.koi.services.NestedMounts;
import dev.koi.services.ServiceChecks;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceConflicts;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.ServicePaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks the service.conf files of a node's groups: each by itself, on this machine, and with the
 * others.
 */
final class ServiceConfChecks {

  private final Configuration configuration;
  private final ServiceChecks checks;
  private final LapseRules lapseRules;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> gaps = new ArrayList<>();
  private final NestedMounts mounts = new NestedMounts();

  /** The services of the groups that were checked before, by their folders. */
  private final Map<String, ServiceConf> earlier = new TreeMap<>();

  ServiceConfChecks(Configuration configuration, LapseRules lapseRules) {
    this.lapseRules = lapseRules;
    this.configuration = configuration;
    String guard = System.getProperty("koi.guard");
    this.checks =
        new ServiceChecks(guard != null && Files.exists(Path.of(guard)) ? Path.of(guard) : null);
  }

  void check(GroupName group, FolderScan scan) {
    LeaseGaps ofGroup = new LeaseGaps(configuration, group);
    gaps.addAll(ofGroup.ofGroup());
    checkMounts(group, NestedMounts.declared(configuration, group), "koi.conf");
    GroupStorage storage =
        new GroupStorage(scan.services().stream().map(GroupStorage.Member::of).toList());
    Map<String, LapseOutlook.Member> specs = new TreeMap<>();
    for (FolderScan.Service service : scan.services()) {
      ServiceConf conf = service.conf();
      Path file = service.path().resolve(ServiceConf.FILE_NAME);
      add(Severity.WARNING, conf.warnings());
      Stream.concat(conf.slips().stream(), service.slips().stream()).forEach(this::slip);
      if (conf.applies() && Files.exists(file) && !Files.isReadable(file)) {
        String text = "not checked: you may not read it";
        problems.add(new Problem(Severity.WARNING, file.toString(), 1, 1, text));
      } else if (conf.applies()) {
        add(Severity.ERROR, checks.all(conf, service.path()));
        for (String text : ServicePaths.warnings(service)) {
          problems.add(new Problem(Severity.WARNING, file.toString(), 1, 1, text));
        }
        add(Severity.ERROR, ServiceConflicts.sharedResources(conf, earlier));
        add(Severity.ERROR, ServiceConflicts.withConfiguration(conf, group, configuration));
        checkMounts(group, NestedMounts.of(conf.options()), file.toString());
        if (conf.errors().isEmpty()) {
          boolean promotable = checks.installed(conf, service.path()).promotable();
          String disk = storage.sharedDisk(GroupStorage.Member.of(service));
          gaps.addAll(ofGroup.ofService(service.name().text(), conf.options(), promotable, disk));
          specs.put(service.name().text(), LapseOutlook.Member.of(service, promotable));
        }
      } else {
        specs.put(service.name().text(), LapseOutlook.Member.of(service, false));
      }
      String misfit = ShortLeases.misfit(configuration, group, conf.options().type());
      if (misfit != null) {
        problems.add(new Problem(Severity.WARNING, service.path().toString(), 1, 1, misfit));
      }
    }
    if (specs.size() < scan.services().size()) {
      lapseRules.addUnchecked(group);
    } else if (!specs.isEmpty()) {
      lapseRules.add(group, specs.values());
    }
    String text =
        GatewayServices.missingAddress(
            group, scan.services().stream().map(service -> service.conf().options()).toList());
    if (configuration.cluster().gateway() != null && text != null) {
      problems.add(
          new Problem(
              Severity.WARNING,
              scan.services().getFirst().path().resolveSibling("").toString(),
              1,
              1,
              text));
    }
    scan.services().forEach(service -> earlier.put(service.path().toString(), service.conf()));
  }

  /** See {@link LeaseGaps}. */
  List<String> gaps() {
    return List.copyOf(gaps);
  }

  List<Problem> problems() {
    return List.copyOf(problems);
  }

  private void checkMounts(GroupName group, List<Leftover> leftovers, String file) {
    for (String conflict : mounts.conflicts(group, leftovers)) {
      String text = conflict + "; " + NestedMounts.ADVICE;
      problems.add(new Problem(Severity.ERROR, file, 1, 1, text, Suspicion.SLIP));
    }
    mounts.add(group, leftovers);
  }

  private void slip(Mistake slip) {
    var at = slip.at();
    problems.add(
        new Problem(
            Severity.ERROR, at.file(), at.line(), at.column(), slip.text(), Suspicion.SLIP));
  }

  private void add(Severity severity, List<Mistake> mistakes) {
    for (Mistake mistake : mistakes) {
      var at = mistake.at();
      problems.add(new Problem(severity, at.file(), at.line(), at.column(), mistake.text()));
    }
  }
}
