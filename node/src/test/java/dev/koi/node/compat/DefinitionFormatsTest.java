package dev.koi.node.compat;

import static dev.koi.node.compat.Fixtures.LEVEL3;
import static dev.koi.node.compat.Fixtures.LEVEL4;
import static dev.koi.node.compat.Fixtures.LEVEL5;
import static dev.koi.node.compat.Fixtures.LEVEL6;
import static dev.koi.node.compat.Fixtures.LEVEL7;
import static dev.koi.node.compat.FrozenJson.JSON;
import static dev.koi.node.compat.FrozenJson.field;
import static dev.koi.node.compat.FrozenJson.leaves;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import dev.koi.config.KeptName;
import dev.koi.config.Loader;
import dev.koi.config.keys.KeyFile;
import dev.koi.core.collect.Bytes;
import dev.koi.core.drill.DrillProofs;
import dev.koi.core.drill.DrillRecord;
import dev.koi.core.join.NodeRole;
import dev.koi.core.join.RoleRecords;
import dev.koi.core.message.Failover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.name.ZoneName;
import dev.koi.core.patch.PatchRound;
import dev.koi.core.patch.PatchState;
import dev.koi.core.raft.Content;
import dev.koi.core.raft.Entry;
import dev.koi.core.raft.Stored;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Revision;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.runner.GroupSnapshot;
import dev.koi.core.runner.ServiceSnapshot;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import dev.koi.core.tls.CertifiedService;
import dev.koi.core.tls.TlsState;
import dev.koi.node.consensus.ReplicatedState;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.real.RealDisk;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceMarker;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionKeys;
import dev.koi.services.definition.DrillKeys;
import dev.koi.services.definition.EncryptedExport;
import dev.koi.services.tls.AuthorityKeys;
import dev.koi.services.tls.OpenSsl;
import dev.koi.services.tls.TlsFolder;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeView;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.DefinitionView;
import dev.koi.wire.api.DrillsView;
import dev.koi.wire.api.ExportRecord;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.ServicesView;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.datagram.HistoryCodec;
import dev.koi.wire.state.DelayCodec;
import dev.koi.wire.state.HandoverCodec;
import dev.koi.wire.state.StateCodec;
import dev.koi.wire.store.ProposalCodec;
import dev.koi.wire.store.SnapshotCodec;
import io.avaje.jsonb.Jsonb;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.tukaani.xz.XZInputStream;

/** Files and answers of level 3 and later: reading and writing them again loses nothing. */
class DefinitionFormatsTest {

  static final List<Cluster> CLUSTERS =
      List.of(
          new Cluster(LEVEL3, "pair", "b", List.of("TAKING_BACK", "RESTART")),
          new Cluster(LEVEL3, "postgresql", "c", List.of("BACKUP", "RESTORE")),
          new Cluster(LEVEL4, "pair", "b", List.of("TAKING_BACK", "RESTART", "DRILL")),
          new Cluster(LEVEL4, "postgresql", "c", List.of("DRILL", "RESTORE", "HAND_BACK")),
          new Cluster(LEVEL4, "mariadb", "c", List.of("DRILL", "RESTORE", "HAND_BACK")),
          new Cluster(LEVEL5, "pair", "b", List.of("TAKING_BACK", "RESTART", "DRILL")),
          new Cluster(
              LEVEL5, "postgresql", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL5, "mariadb", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL6, "pair", "b", List.of("TAKING_BACK", "RESTART", "DRILL")),
          new Cluster(
              LEVEL6, "postgresql", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL6, "mariadb", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL7, "pair", "b", List.of("TAKING_BACK", "RESTART", "DRILL")),
          new Cluster(
              LEVEL7, "postgresql", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL7, "mariadb", "c", List.of("DRILL", "RESTORE", "UPGRADE", "HAND_BACK")),
          new Cluster(LEVEL7, "application", "b", List.of("change service postgresql")));

  @TempDir Path temporary;

  /** It has the state of node a and of one more, and its journal has these operations. */
  record Cluster(Fixtures level, String name, String otherNode, List<String> operations) {
    byte[] read(String file) throws Exception {
      return level.read(name + "/" + file);
    }

    Object fact(String key) throws Exception {
      return field(JSON.fromJson(read("facts.json")), key);
    }
  }

  @ParameterizedTest
  @FieldSource("CLUSTERS")
  void stateFilesKeepEveryField(Cluster cluster) throws Exception {
    for (String node : List.of("a", cluster.otherNode())) {
      try (RealDisk disk = new RealDisk(copyState(cluster, node), _ -> {})) {
        byte[] frozen = requireNonNull(disk.read("state"));
        var state = StateCodec.decode(frozen);
        assertThat(state.toString()).contains((String) field(cluster.fact("nodes"), node));
        assertThat(StateCodec.encode(state)).isEqualTo(frozen);
      }
    }
    byte[] failovers = cluster.read("a/state/failovers");
    assertThat(HistoryCodec.file(requireNonNull(HistoryCodec.entries(failovers))))
        .isEqualTo(failovers);
  }

  @ParameterizedTest
  @FieldSource("CLUSTERS")
  void journalsAndSnapshotsKeepEveryStageOfEachOperation(Cluster cluster) throws Exception {
    Set<String> logs = new LinkedHashSet<>();
    for (String node : List.of("a", cluster.otherNode())) {
      try (JournalFolder journal = JournalFolder.open(copyState(cluster, node).resolve("store"))) {
        Store store = replay(journal.stored(), DefinitionKeys.LOG, logs);
        assertThat(log(store).current()).isEqualTo(cluster.fact("revision"));
      }
    }
    assertThat(String.join("\n", logs)).contains(cluster.operations());
    for (String log : logs) {
      assertKeepsFields(DefinitionLog.class, log);
    }
  }

  @ParameterizedTest
  @FieldSource("CLUSTERS")
  void theKeyFileOpensEachRevisionOfTheBackup(Cluster cluster) throws Exception {
    Backup backup = Backup.decode(cluster.read("koi.backup"));
    assertThat(backup.encode()).isEqualTo(cluster.read("koi.backup"));
    DefinitionCipher cipher = cipher(cluster.read("koi.key"));
    Store store = backup.image().store();
    assertThat(log(store).revisions()).isNotEmpty();
    for (Revision revision : log(store).revisions()) {
      List<String> pieces =
          IntStream.range(0, revision.pieces())
              .mapToObj(index -> value(store, DefinitionKeys.piece(revision.bundle(), index)))
              .toList();
      assertThat(cipher.open(new Bundle(revision.bundle(), pieces)).text())
          .contains("fixture-secret");
    }
  }

  @ParameterizedTest
  @FieldSource("CLUSTERS")
  void installedServicesCountAsUnedited(Cluster cluster) throws Exception {
    extractEtc(cluster.level(), cluster.name());
    try (Stream<Path> paths = Files.walk(temporary)) {
      List<Path> services = paths.filter(ServiceMarker::isIn).toList();
      assertThat(services).hasSizeGreaterThan(1);
      for (Path service : services) {
        ServiceMarker marker = requireNonNull(ServiceMarker.read(service));
        assertThat(marker.files()).isNotEmpty();
        assertThat(marker.editedIn(service)).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @FieldSource("CLUSTERS")
  void answersKeepEveryField(Cluster cluster) throws Exception {
    List<String> lines = new String(cluster.read("answers.jsonl"), UTF_8).lines().toList();
    assertThat(lines).isNotEmpty();
    Field adapters = ApiJson.class.getDeclaredField("JSON"); // koi itself only writes some views
    adapters.setAccessible(true);
    Jsonb api = (Jsonb) adapters.get(null);
    for (String line : lines) {
      String command = (String) field(JSON.fromJson(line), "cli");
      Object frozen = field(JSON.fromJson(line), "output");
      Object view = api.type(viewOf(command)).fromJson(JSON.toJson(frozen));
      Object written = ApiJson.class.getMethod("write", view.getClass()).invoke(null, view);
      assertThat(leaves(JSON.fromJson((String) written)))
          .as(command)
          .containsAllEntriesOf(leaves(frozen));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"LEVEL3", "LEVEL4", "LEVEL5", "LEVEL6", "LEVEL7"})
  void theStateOfAHandoverKeepsEveryField(Fixtures level) throws Exception {
    byte[] frozen = level.read("pair/handover.state");
    assertThat(HandoverCodec.encode(HandoverCodec.decode(frozen))).isEqualTo(frozen);
  }

  @ParameterizedTest
  @EnumSource(names = {"LEVEL4", "LEVEL5", "LEVEL6", "LEVEL7"})
  void drillsKeepEveryField(Fixtures level) throws Exception {
    Store store = Backup.decode(level.read("postgresql/koi.backup")).image().store();
    assertKeepsFields(
        DrillProofs.class, value(store, requireNonNull(store.nextKey(DrillKeys.PROOFS, null))));
    assertKeepsFields(
        DrillRecord.class, value(store, requireNonNull(store.nextKey(DrillKeys.HISTORY, null))));
  }

  @ParameterizedTest
  @EnumSource(names = {"LEVEL4", "LEVEL5", "LEVEL6", "LEVEL7"})
  void delaysKeepEveryLine(Fixtures level) throws Exception {
    byte[] frozen = level.read("pair/a/state/delays");
    assertThat(DelayCodec.encode(DelayCodec.decode(frozen))).isEqualTo(frozen);
  }

  /** Deriving its key is slow, so slow_definition_fixtures.py decrypts it. */
  @ParameterizedTest
  @EnumSource(names = {"LEVEL4", "LEVEL5", "LEVEL6", "LEVEL7"})
  void theEncryptedExportIsWellFormed(Fixtures level) {
    assertThatCode(() -> EncryptedExport.parse(level.read("pair/cluster.export")))
        .doesNotThrowAnyException();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEVEL5", "LEVEL6", "LEVEL7"})
  void aGroupKeepsItsPreferredZone(Fixtures level) throws Exception {
    var groups = Backup.decode(level.read("pair/koi.backup")).image().agreed().spec().groups();
    assertThat(requireNonNull(groups.get(new GroupName("cache"))).preferZone())
        .isEqualTo(new ZoneName("east"));
  }

  @ParameterizedTest
  @CsvSource({
    "LEVEL5, postgresql, 17, PREPARE STOP CONVERT GRANT FOLLOW FINISH",
    "LEVEL5, mariadb, 11.8, NODES",
    "LEVEL6, postgresql, 17, PREPARE STOP CONVERT GRANT FOLLOW FINISH",
    "LEVEL6, mariadb, 11.8, NODES",
    "LEVEL7, postgresql, 17, PREPARE STOP CONVERT GRANT FOLLOW FINISH",
    "LEVEL7, mariadb, 11.8, NODES"
  })
  void theStagesOfAnUpgradeAreRead(Fixtures level, String cluster, String version, String stages)
      throws Exception {
    Set<String> found = new LinkedHashSet<>();
    for (String log : valuesOf(level, cluster, DefinitionKeys.LOG)) {
      var rollout = DefinitionJson.read(DefinitionLog.class, log).rollout();
      var operation = rollout == null ? null : rollout.operation();
      Upgrade upgrade = operation == null ? null : operation.upgrade();
      if (upgrade != null) {
        assertThat(upgrade.to()).isEqualTo(version);
        found.add(upgrade.stage().name());
      }
    }
    assertThat(found).containsExactly(stages.split(" "));
  }

  @Test
  void theClustersMaintenanceKeepsItsEnd() throws Exception {
    var spec = Backup.decode(LEVEL6.read("pair/koi.backup")).image().agreed().spec();
    assertThat(Instant.ofEpochMilli(spec.maintenanceEnd())).isEqualTo("2027-01-04T16:26:01.420Z");
  }

  @Test
  void theStoreKeepsTheRolesOfTheNodes() throws Exception {
    var roles = new RoleRecords(Backup.decode(LEVEL6.read("mariadb/koi.backup")).image().store());
    assertThat(roles.role(new NodeName("b")))
        .isEqualTo(new NodeRole(NodeRole.Kind.VOTER, new ZoneName("west")));
    assertThat(roles.role(new NodeName("c")))
        .isEqualTo(new NodeRole(NodeRole.Kind.WITNESS, new ZoneName("north")));
  }

  @Test
  void aNodeKeepsItsName() throws Exception {
    String conf =
        "node { state_dir \"%s\" }\ncluster { password \"only for this test\"\ntransport 127.0.0.1 }"
            .formatted(LEVEL6.resolve("postgresql/a/state"));
    assertThat(KeptName.read(requireNonNull(Loader.parse("koi.conf", conf).configuration()).node()))
        .isEqualTo(new NodeName("a"));
  }

  @Test
  void theHistoryTellsASuspensionFromAFailover() throws Exception {
    assertThat(HistoryCodec.entries(LEVEL6.read("postgresql/a/state/failovers")))
        .anyMatch(Failover::isSuspension)
        .anyMatch(entry -> !entry.isSuspension());
  }

  @Test
  void aHandoverNamesTheServicesThatASuspensionLeavesRunning() throws Exception {
    byte[] frozen = LEVEL6.read("postgresql/handover.state");
    var state = HandoverCodec.decode(frozen);
    assertThat(state.groups())
        .flatMap(GroupSnapshot::outsideBaseTree)
        .containsExactly(new ServiceName("pgbouncer"));
    assertThat(state.groups())
        .flatMap(GroupSnapshot::services)
        .filteredOn(ServiceSnapshot::freezable)
        .extracting(service -> service.name().text())
        .containsExactly("postgresql");
    assertThat(HandoverCodec.encode(state)).isEqualTo(frozen);
  }

  @Test
  void aDrillKeepsItsWritesAndItsTimeThroughThePooler() throws Exception {
    Store store = Backup.decode(LEVEL6.read("postgresql/koi.backup")).image().store();
    String frozen = value(store, requireNonNull(store.nextKey(DrillKeys.HISTORY, null)));
    var measure = DefinitionJson.read(DrillRecord.class, frozen).results().getFirst().measure();
    assertThat(requireNonNull(measure).writes()).isPositive();
    assertThat(measure.pooledMillis()).isPositive();
    assertThat(measure.pooler()).isIn(new NodeName("a"), new NodeName("b"));
  }

  @Test
  void theKeyFileOpensTheAuthorityInEachStageOfItsReplacement() throws Exception {
    AuthorityKeys keys = new AuthorityKeys(cipher(LEVEL6.read("postgresql/koi.key")));
    Set<String> values = valuesOf(LEVEL6, "postgresql", TlsState.KEY);
    values.add(new String(LEVEL6.read("postgresql/a/state/tls-authority.json"), UTF_8));
    List<TlsState> states = new ArrayList<>();
    for (String frozen : values) {
      assertKeepsFields(TlsState.class, frozen);
      states.add(keys.open(DefinitionJson.read(TlsState.class, frozen)));
    }
    assertThat(states)
        .allMatch(state -> state.current().key().contains("PRIVATE KEY"))
        .anyMatch(state -> state.verified().contains("default/postgresql"))
        .anyMatch(state -> state.renewals() == 1)
        .anyMatch(state -> state.next() != null && state.approved())
        .anyMatch(state -> state.previous() != null);
  }

  @Test
  void anIssuedCertificateIsNotIssuedAgain() throws Exception {
    String saved = new String(LEVEL6.read("postgresql/a/state/tls-authority.json"), UTF_8);
    TlsState state = DefinitionJson.read(TlsState.class, saved);
    var service =
        new CertifiedService(
            new GroupName("default"),
            new ServiceName("postgresql"),
            extractEtc(LEVEL6, "postgresql").resolve("services/85-postgresql").toString(),
            "postgres",
            List.of("a", "db.example.com", "10.9.0.100"),
            "default/postgresql");
    TlsFolder.Result result =
        new TlsFolder(service)
            .keep(
                state,
                "a",
                List.of(),
                _ -> fail("it is issued again"),
                new OpenSsl(temporary.resolve("scratch")),
                Instant.ofEpochSecond(state.version()));
    assertThat(result.failure()).isNull();
    assertThat(result.id()).isNotNull();
  }

  @Test
  void theRecordOfAnExportNamesItsAuthority() throws Exception {
    String frozen = valuesOf(LEVEL6, "postgresql", new Key(ExportRecord.KEY)).getLast();
    assertKeepsFields(ExportRecord.class, frozen);
    assertThat(DefinitionJson.read(ExportRecord.class, frozen).authority()).isNotEmpty();
  }

  @Test
  void roundsOfPatchingKeepEveryStep() throws Exception {
    List<PatchState> states = new ArrayList<>();
    for (String frozen : valuesOf(LEVEL7, "application", PatchState.KEY)) {
      assertKeepsFields(PatchState.class, frozen);
      states.add(DefinitionJson.read(PatchState.class, frozen));
    }
    assertThat(states.stream().map(PatchState::visit).filter(Objects::nonNull))
        .map(PatchRound.Visit::step)
        .contains(PatchRound.Step.values());
    assertThat(states.stream().map(PatchState::round).filter(Objects::nonNull))
        .map(PatchRound::phase)
        .contains(PatchRound.Phase.FAILED, PatchRound.Phase.DONE);
    assertThat(states.getLast().patched()).containsOnlyKeys("a", "b", "c");
    assertThat(requireNonNull(states.getLast().permit()).held()).isTrue();
  }

  @Test
  void anApplicationKeepsItsLogin() throws Exception {
    Path conf = extractEtc(LEVEL7, "application").resolve("groups/web/60-shop/service.conf");
    ServiceConf parsed = ServiceConf.parse("service.conf", Files.readString(conf));
    assertThat(parsed.errors()).isEmpty();
    DatabaseLogin login = requireNonNull(parsed.options().dependencies().login());
    assertThat(login.database()).isEqualTo("shop");
    assertThat(login.driver()).isEqualTo(DatabaseDriver.JDBC);
  }

  private DefinitionCipher cipher(byte[] keyFile) throws Exception {
    Path key = Files.write(temporary.resolve("koi.key"), keyFile);
    Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
    assertThat(key).hasContent(KeyFile.read(key).text());
    String conf = "cluster {\nkeyfile \"" + key + "\"\ntransport 127.0.0.1\n}\n";
    return DefinitionCipher.of(
        requireNonNull(Loader.parse("koi.conf", conf).configuration()).cluster());
  }

  /** Returns the folder that was /etc/koi on node a. */
  private Path extractEtc(Fixtures level, String cluster) throws Exception {
    Path archive = temporary.resolve("files.tar");
    try (var in =
        new XZInputStream(Files.newInputStream(level.resolve(cluster + "/files.tar.xz")))) {
      Files.write(archive, in.readAllBytes());
    }
    var tar = new ProcessBuilder("tar", "-xof", "files.tar", "a/etc").directory(temporary.toFile());
    assertThat(tar.start().waitFor()).isZero();
    return temporary.resolve("a/etc");
  }

  /** Each value that the key has had in the journal of node a. */
  private SequencedSet<String> valuesOf(Fixtures level, String cluster, Key key) throws Exception {
    SequencedSet<String> values = new LinkedHashSet<>();
    Path state = level.copy(cluster + "/a/state", temporary);
    try (JournalFolder journal = JournalFolder.open(state.resolve("store"))) {
      replay(journal.stored(), key, values);
    }
    return values;
  }

  private Path copyState(Cluster cluster, String node) throws Exception {
    return cluster.level().copy(cluster.name() + "/" + node + "/state", temporary.resolve(node));
  }

  /** Collects each value that the key has had. */
  private static Store replay(Stored stored, Key key, Set<String> values) throws Exception {
    ReplicatedState state = new ReplicatedState();
    long start = stored.snapshot().index();
    if (start > 0) {
      Bytes snapshot = stored.snapshot().state();
      assertThat(SnapshotCodec.encode(SnapshotCodec.decode(snapshot))).isEqualTo(snapshot);
      state.restore(start, snapshot);
    }
    for (Entry entry : stored.entries()) {
      if (entry.index() > start && entry.content() instanceof Content.Command(Bytes payload)) {
        assertThat(ProposalCodec.encode(ProposalCodec.decode(payload))).isEqualTo(payload);
        state.apply(entry.index(), payload);
        Store.Item item = state.store().get(key);
        if (item != null) {
          values.add(item.value());
        }
      }
    }
    return state.store();
  }

  private static DefinitionLog log(Store store) throws Exception {
    return DefinitionJson.read(DefinitionLog.class, value(store, DefinitionKeys.LOG));
  }

  private static String value(Store store, Key key) {
    return requireNonNull(store.get(key), key.path()).value();
  }

  private static <T> void assertKeepsFields(Class<T> type, String frozen) throws Exception {
    String written = DefinitionJson.write(type, DefinitionJson.read(type, frozen));
    assertThat(leaves(JSON.fromJson(written))).containsAllEntriesOf(leaves(JSON.fromJson(frozen)));
  }

  private static Class<?> viewOf(String command) {
    return switch (command) {
      case "status" -> StatusView.class;
      case "export", "config history" -> DefinitionView.class;
      case "replica list" -> GroupsView.class;
      case "replica backups" -> BackupsView.class;
      case "member list" -> MembersView.class;
      case "service list" -> ServicesView.class;
      case "failovers" -> FailoversView.class;
      case "drill report" -> DrillsView.class;
      case "simulate --all", "simulate --kill-zone east" -> SimulationView.class;
      default -> ChangeView.class;
    };
  }
}
