package dev.koi.node.real;

import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.core.name.ServiceName;
import dev.koi.services.FolderScan;
import dev.koi.services.ServiceConf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Turns a slip in the service.conf of a known service into an error, so that the service keeps its
 * last good settings. At the first reading a slip is no error: earlier releases ran with it.
 */
final class ServiceConfEdits {

  private final Map<ServiceName, ServiceConf> accepted = new HashMap<>();

  /** The services of a scan, with errors where an edit is refused. */
  List<FolderScan.Service> review(List<FolderScan.Service> services) {
    accepted
        .keySet()
        .retainAll(services.stream().map(FolderScan.Service::name).collect(Collectors.toSet()));
    List<FolderScan.Service> reviewed = new ArrayList<>();
    for (FolderScan.Service service : services) {
      ServiceConf before = accepted.get(service.name());
      List<Mistake> errors = before == null ? List.of() : objections(before, service);
      if (errors.isEmpty() && service.conf().errors().isEmpty()) {
        accepted.put(service.name(), service.conf());
      }
      reviewed.add(errors.isEmpty() ? service : service.refused(errors));
    }
    return reviewed;
  }

  private static List<Mistake> objections(ServiceConf before, FolderScan.Service service) {
    ServiceConf conf = service.conf();
    if (conf.applies()) {
      List<String> known = before.slips().stream().map(Mistake::text).toList();
      return conf.slips().stream().filter(slip -> !known.contains(slip.text())).toList();
    }
    if (!before.applies() || service.single()) {
      return List.of();
    }
    if (!conf.slips().isEmpty()) {
      return conf.slips();
    }
    Path file = service.path().resolve(ServiceConf.FILE_NAME);
    Position start = new Position(file.toString(), 1, 1);
    boolean scripts = !service.scripts().isEmpty();
    String advice =
        scripts ? "to run without settings, delete it" : "to remove the service, delete its folder";
    if (Files.exists(file)) {
      return List.of(new Mistake(start, "it has no setting of koi's any more; " + advice));
    }
    return scripts ? List.of() : List.of(new Mistake(start, "it is missing; " + advice));
  }
}
