package dev.koi.services;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ServiceProblem;
import dev.koi.core.service.ReplicaAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaScriptsTest {

  @TempDir Path folder;

  @Test
  void syncIsOptional() throws IOException {
    service("db", "replicated true", "position", "follow");

    assertThat(problems()).isEmpty();
    assertThat(scripts()).containsExactly(ReplicaAction.POSITION, ReplicaAction.FOLLOW);
  }

  @Test
  void aMissingScriptIsNamed() throws IOException {
    service("db", "replicated true", "position");

    assertThat(problems()).singleElement().asString().startsWith(folder + "/db/follow is missing");
  }

  @Test
  void theAdviceNamesWhereTheServiceIsDeclared() throws IOException {
    service("db", "replicated true", "position");
    assertThat(FolderScan.of(folder).problems().toString()).contains("from service.conf");

    Files.createFile(folder.resolve("db").resolve(ServiceMarker.FILE_NAME));
    assertThat(FolderScan.of(folder).problems().toString()).contains("from the cluster definition");
  }

  @Test
  void aSyncThatCannotBeRunDoesNotCountAsAbsent() throws IOException {
    service("db", "replicated true", "position", "follow");
    Files.writeString(folder.resolve("db/sync"), "#!/bin/sh\n");

    assertThat(problems()).singleElement().asString().startsWith(folder + "/db/sync cannot be run");
    assertThat(scripts()).contains(ReplicaAction.SYNC);
  }

  @Test
  void otherServicesMayHaveFilesOfTheseNames() throws IOException {
    service("web", "fall 2");
    Files.writeString(folder.resolve("web/position"), "notes");

    assertThat(problems()).isEmpty();
  }

  private void service(String name, String conf, String... scripts) throws IOException {
    Path service = Files.createDirectory(folder.resolve(name));
    Files.writeString(service.resolve("service.conf"), conf + "\n");
    for (String script : scripts) {
      Path file = Files.writeString(service.resolve(script), "#!/bin/sh\n");
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  private List<String> problems() throws IOException {
    return FolderScan.of(folder).problems().stream().map(ServiceProblem::text).toList();
  }

  private List<ReplicaAction> scripts() throws IOException {
    return requireNonNull(
            FolderScan.of(folder).services().getFirst().conf().options().replication())
        .scripts();
  }
}
