package dev.koi.drivers.mariadb.io;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path data;
  @TempDir Path other;

  private Instance instance(String settings) {
    Map<String, String> variables =
        Map.of("MARIADB_DATA", data.toString(), "KOI_SETTINGS", settings);
    return new Instance(new Invocation("follow", data, variables), _ -> {});
  }

  private void replaceEmptyDatabase(String file) throws IOException {
    Instance db = instance("");
    Files.createDirectories(data.resolve("mysql"));
    for (String name : List.of("ibdata1", "aria_log.00000001", "undo001", file)) {
      Files.createFile(data.resolve(name));
    }
    Files.createDirectories(db.state("new/mysql"));
    Files.createFile(Marker.KOI_EXPIRES.in(Files.createDirectory(db.state("old-1"))));
    db.store(Marker.INSTALLING, "new old-1");
    new DataDirectory(db).finishInstalling();
  }

  @Test
  void theEmptyDatabaseOfAPackageIsDeleted() throws IOException {
    replaceEmptyDatabase("mysql_upgrade_info");
    assertThat(Disk.names(data.resolve(".koi"))).isEmpty();
  }

  @Test
  void anUnknownFileBesideItIsKeptAndDoesNotExpire() throws IOException {
    replaceEmptyDatabase("dump.sql.gz");
    assertThat(data.resolve(".koi/old-1/dump.sql.gz")).exists();
    assertThat(data.resolve(".koi/old-1/koi_expires")).doesNotExist();
  }

  @Test
  void aFolderWithoutTablesStaysInPlace() throws IOException {
    createFile("dumps/shop.sql");
    replaceEmptyDatabase("mysql_upgrade_info");
    assertThat(data.resolve("dumps/shop.sql")).exists();
    assertThat(Disk.names(data.resolve(".koi"))).isEmpty();
  }

  @Test
  void schemasWithoutTheSystemTablesAreKeptAndDoNotExpire() throws IOException {
    createFile("shop/orders.ibd");
    createFile(".koi/new/mysql/db.opt");
    createFile(".koi/old-1/koi_expires");
    instance("").store(Marker.INSTALLING, "new old-1");
    new DataDirectory(instance("")).finishInstalling();
    assertThat(data.resolve(".koi/old-1/shop/orders.ibd")).exists();
    assertThat(data.resolve(".koi/old-1/koi_expires")).doesNotExist();
  }

  @Test
  void theServersFolderForTheBinaryLogsCacheIsNoSchema() throws IOException {
    DataDirectory directory = new DataDirectory(instance(""));
    Files.createDirectory(data.resolve("mysql"));
    Files.createDirectory(data.resolve("#binlog_cache_files"));
    assertThat(directory.isEmpty()).isTrue();
    assertThat(directory.isUsed()).isFalse();

    createFile("@0023binlog_cache_files/db.opt"); // a schema with that name
    assertThat(directory.isEmpty()).isFalse();
    assertThat(directory.isUsed()).isTrue();
  }

  @Test
  void aFolderWithoutDefinitionsIsNoSchema() throws IOException {
    DataDirectory directory = new DataDirectory(instance(""));
    createFile("mysql/db.opt");
    createFile("logs/slow.log");
    assertThat(directory.isEmpty()).isTrue();
    assertThat(directory.isUsed()).isFalse();

    Files.createFile(data.resolve("logs/db.opt")); // as mariadb-backup copies an empty folder
    assertThat(directory.isEmpty()).isTrue();
    assertThat(directory.isUsed()).isFalse();

    createFile("shop/orders.frm");
    assertThat(directory.isEmpty()).isFalse();
    assertThat(directory.isUsed()).isTrue();
  }

  private void createFile(String name) throws IOException {
    Files.createDirectories(data.resolve(name).getParent());
    Files.writeString(data.resolve(name), "content");
  }

  @Test
  void theSocketOfAFileForOtherDataIsNotInherited() {
    Path named = other.resolve("s");
    Path own = data.resolve(".koi/mysqld.sock");
    Configuration plain = new Configuration(instance(""));
    ServerOptions withoutData = new ServerOptions(Map.of("socket", named.toString()));
    assertThat(plain.socket(withoutData)).isEqualTo(own);
    Map.of(other, own, data, named)
        .forEach((folder, expected) -> {
          Map<String, String> file = Map.of("socket", named.toString(), "datadir", folder + "/");
          assertThat(plain.socket(new ServerOptions(file))).isEqualTo(expected);
        });
    assertThat(new Configuration(instance("socket=" + named)).socket(withoutData)).isEqualTo(named);
  }
}
