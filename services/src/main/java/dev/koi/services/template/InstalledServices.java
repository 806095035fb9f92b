package dev.koi.services.template;

import dev.koi.config.Configuration;
import dev.koi.config.GroupConfig;
import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.Lack;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.services.FolderScan;
import dev.koi.services.LapseOutlook;
import dev.koi.services.ServiceMarker;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.NodeSetup.Installed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Describes the services of this node for {@code koi doctor}. It blocks. */
public final class InstalledServices {

  /** The variable by which a template's service names the place of its backups. */
  private static final Map<String, String> REPOSITORIES =
      Map.of("postgresql", "STANZA", "mariadb", "BACKUP_FOLDER");

  private InstalledServices() {}

  /** With what the status of each service says that it lacks. */
  public static List<Installed> of(
      Configuration configuration,
      NodeName node,
      BiFunction<GroupName, ServiceName, List<Lack>> lacks)
      throws IOException {
    List<Installed> all = new ArrayList<>();
    for (Map.Entry<String, Path> folder : new GroupFolders(configuration, node).all().entrySet()) {
      GroupName group = new GroupName(folder.getKey());
      GroupConfig section = configuration.groups().sections().get(group);
      if (configuration.node().runner()
          && (section == null || section.spec().allows(node))
          && Files.isDirectory(folder.getValue())) {
        List<FolderScan.Service> found = FolderScan.of(folder.getValue()).services();
        GroupStorage storage =
            new GroupStorage(found.stream().map(GroupStorage.Member::of).toList());
        // Without its meta-data, an agent is taken to be promotable, and then nothing is offered.
        List<LapseOutlook.Member> members =
            found.stream()
                .map(service -> LapseOutlook.Member.of(service, isAgent(service)))
                .toList();
        List<ServiceName> stopped = new LapseOutlook(configuration, group, members).lackingTheKey();
        for (FolderScan.Service service : found) {
          List<Lack> lacking = new ArrayList<>(lacks.apply(group, service.name()));
          if (stopped.contains(service.name())) {
            lacking.add(new Lack(NodeSetup.Lacking.SUSPENSION, "suspend true"));
          }
          all.add(describe(configuration, group, service, storage, lacking));
        }
      }
    }
    return all;
  }

  private static boolean isAgent(FolderScan.Service service) {
    return service.conf().options().type() instanceof ServiceType.Ocf;
  }

  private static Installed describe(
      Configuration configuration,
      GroupName group,
      FolderScan.Service service,
      GroupStorage storage,
      List<Lack> lacks) {
    GroupConfig section = configuration.groups().sections().get(group);
    GroupStorage.Member member = GroupStorage.Member.of(service);
    ServiceOptions options = member.options();
    List<Leftover> ofGroup =
        section == null ? configuration.node().guards().leftovers() : section.leftovers();
    return new Installed(
        group.text(),
        (section == null ? configuration.time().lease() : section.lease()).kind().word(),
        member.name(),
        member.template(),
        Files.exists(service.path().resolve(ServiceMarker.FILE_NAME)),
        options.replication() != null
            || options.role() == null
            || options.role() == ServiceRole.MASTER,
        options.type() instanceof ServiceType.Vip,
        backups(member.template(), options),
        options.probing().drills().window() != null,
        storage.sharedDisk(member),
        Stream.concat(ofGroup.stream(), options.leftovers().stream())
            .anyMatch(leftover -> leftover.kind() == Leftover.Kind.DOCKER),
        lacks.stream().map(lack -> new NodeSetup.Lacking(lack.topic(), lack.line())).toList());
  }

  private static String backups(String template, ServiceOptions options) {
    ServiceOptions.Replicated replication = options.replication();
    String variable = REPOSITORIES.get(template);
    if (replication == null || (variable == null && !replication.has(ReplicaAction.BACKUP))) {
      return Installed.UNSUPPORTED;
    }
    if (variable != null && options.environment().getOrDefault(variable, "").isEmpty()) {
      return Installed.NONE;
    }
    return replication.backups() == null ? Installed.UNSCHEDULED : Installed.SCHEDULED;
  }
}
