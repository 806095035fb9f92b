package dev.koi.node.real;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.node.port.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseTemplatesTest {

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({"postgresql,true", "mariadb,true", "redis,true", "valkey,true", "drbd,false"})
  void anInstalledServiceIsRecognisedByItsStamp(String template, boolean database)
      throws IOException {
    Path service = Files.createDirectory(folder.resolve("85-data"));
    Files.writeString(service.resolve("service.conf"), "type script replicated true\n");
    assertThat(isDatabase()).isFalse();

    Files.writeString(service.resolve(".template"), "template " + template + " { }\n");
    assertThat(isDatabase()).isEqualTo(database);
  }

  private boolean isDatabase() {
    var found = (Event.Found) new ServiceFolder(GroupName.DEFAULT, folder, folder, null).scan();
    return found.services().getFirst().options().isDatabase();
  }
}
