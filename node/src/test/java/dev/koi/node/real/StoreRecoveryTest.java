package dev.koi.node.real;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.config.recovery.RecoveryRequest.Kind;
import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.Change;
import dev.koi.core.agreed.GroupState;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Holder;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.lease.Profile;
import dev.koi.core.lease.Timing;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.raft.Ballot;
import dev.koi.core.raft.Content;
import dev.koi.core.raft.Entry;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.Snapshot;
import dev.koi.core.raft.Stored;
import dev.koi.core.recovery.Recovery;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.port.Event;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ledger.EtcdStart;
import dev.koi.node.port.Ledger.Seed;
import dev.koi.node.port.Measurements;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.journal.Note;
import dev.koi.wire.store.Image;
import dev.koi.wire.store.Proposal;
import dev.koi.wire.store.ProposalCodec;
import dev.koi.wire.store.SnapshotCodec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreRecoveryTest {

  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  private static final MemberId A = new MemberId(new NodeName("a"), new UUID(0, 1));
  private static final MemberId B = new MemberId(new NodeName("b"), new UUID(0, 2));
  private static final UUID OLD = new UUID(7, 7);
  private static final Key KEY = new Key("k");
  private static final Epoch EPOCH = Epoch.of(9, 4);
  private static final Timing LEASE = Profile.named("relaxed").orElseThrow().lease();

  @TempDir private Path folder;
  private final List<String> said = new ArrayList<>();

  /** A log whose entries were never known to be committed. */
  @BeforeEach
  void writeOldStore() throws Exception {
    Holder holder = new Holder(new Incarnation(new NodeId(OLD), OLD, 1), LEASE, null, B.name());
    List<Entry> entries =
        List.of(
            entry(
                1, new Proposal.OfStore(new Store.Request(OLD, 1, new Command.Set(KEY, "logged")))),
            entry(
                2,
                new Proposal.OfCluster(new Change.Granted(GroupName.DEFAULT, EPOCH, holder, null))),
            entry(3, new Proposal.OfCluster(new Change.Maintained(true))));
    try (JournalFolder journal =
        JournalFolder.open(Files.createDirectory(folder.resolve("store")))) {
      Snapshot founding = Snapshot.founding(Members.of(List.of(A, B)));
      journal.begin(new Note.Identity(OLD, A), new Stored(new Ballot(1, null), founding, entries));
    }
  }

  private static Entry entry(long index, Proposal proposal) {
    return new Entry(index, 1, new Content.Command(ProposalCodec.encode(proposal)));
  }

  private void run(Instant now) throws IOException {
    var cluster =
        new Configuration.Cluster(
            13, 0, "p", null, List.of(), List.of(A.name()), 50, null, Tiebreak.NONE, null);
    new StoreRecovery(folder, A.name(), cluster, said::add).run(now);
  }

  private void runWithEtcd() throws IOException {
    var cluster =
        new Configuration.Cluster(
            13, 0, "p", null, List.of(), List.of(A.name()), 50, null, Tiebreak.NONE, null);
    EtcdConfig etcd = EtcdConfig.of(List.of(URI.create("http://127.0.0.1:2379")), "/koi/");
    new StoreRecovery(folder, A.name(), cluster.with(etcd), said::add).run(NOW);
  }

  private EtcdStart etcdStart(Instant now) throws IOException {
    Path store = folder.resolve("store");
    return new EtcdFiles(store).read(StoreRecovery.isRecovered(store), now);
  }

  /** Restores a backup with this value of the key, and returns what is to be written to etcd. */
  private Seed restoreIntoEtcd(String value, boolean overwrite) throws IOException {
    Store store = new Store();
    store.apply(new Store.Request(OLD, 1, new Command.Set(KEY, value)), 5);
    Holder holder = new Holder(new Incarnation(new NodeId(OLD), OLD, 1), LEASE, null, B.name());
    Agreed agreed = Agreed.EMPTY.replay(new Change.Granted(GroupName.DEFAULT, EPOCH, holder, null));
    Backup backup = new Backup(NOW, 13, OLD, 5, SnapshotCodec.encode(new Image(store, agreed)));
    new RecoveryRequest(Kind.RESTORE, NOW, overwrite).write(folder, backup.encode());
    runWithEtcd();
    return requireNonNull(etcdStart(NOW).seed());
  }

  private Ledger.Found found() throws Exception {
    try (RealLedger ledger = new RealLedger(folder, _ -> {}, Measurements.NONE)) {
      return requireNonNull(ledger.found());
    }
  }

  private Image image() throws Exception {
    return SnapshotCodec.decode(found().stored().snapshot().state());
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void aForcedStoreHasTheWholeLogOneVoterAndNoMaster() throws Exception {
    new RecoveryRequest(Kind.FORCE_NEW_CLUSTER, NOW, false).write(folder, null);
    run(NOW);
    assertThat(found().cluster()).isNotEqualTo(OLD);
    assertThat(found().stored().snapshot().head().members().voters())
        .containsExactly(found().member());
    Image image = image();
    assertThat(image.store().get(KEY)).isEqualTo(new Store.Item("logged", 1));
    assertThat(image.agreed().group(GroupName.DEFAULT)).isEqualTo(GroupState.FRESH);
    assertThat(image.agreed().maintenance()).isTrue();
    assertThat(new JoinRecords(image.store()).pending()).contains(B.name());
    assertThat(StoreRecovery.origin(folder.resolve("store")).highWater())
        .isEqualTo(new HighWater(EPOCH, LEASE.electorWait()));
    assertThat(files()).containsExactly("store", "store.old-20260102-030405");
  }

  @Test
  void aRestoreDropsTheNodesOfAnotherCluster() throws Exception {
    Store store = new Store();
    JoinedNode foreign = new JoinedNode(new NodeName("x"), true, "192.0.2.1:42012");
    store.apply(new Store.Request(OLD, 1, JoinRecords.admit(foreign, "t", "u")), 5);
    Backup backup =
        new Backup(NOW, 13, OLD, 5, SnapshotCodec.encode(new Image(store, Agreed.EMPTY)));
    new RecoveryRequest(Kind.RESTORE, NOW, false).write(folder, backup.encode());
    run(NOW);
    JoinRecords records = new JoinRecords(image().store());
    assertThat(records.nodes()).isEmpty();
    assertThat(records.pending()).doesNotContain(foreign.name());
    assertThat(image().store().get(KEY)).isNull();
    assertThat(found().stored().snapshot().index()).isEqualTo(5 + Recovery.REVISION_GAP);
  }

  @Test
  void aDamagedBackupOrAnExpiredRequestChangesNothing() throws Exception {
    new RecoveryRequest(Kind.RESTORE, NOW, false).write(folder, new byte[100]);
    assertThatThrownBy(() -> run(NOW)).hasMessageContaining("is as it was: it is not a backup");
    assertThat(files()).containsExactly("store");
    new RecoveryRequest(Kind.FORCE_NEW_CLUSTER, NOW, false).write(folder, null);
    run(NOW.plus(Duration.ofMinutes(61)));
    assertThat(said).singleElement().asString().contains("expired");
    assertThat(files()).containsExactly("store");
    assertThat(found().cluster()).isEqualTo(OLD);
  }

  @Test
  void aRecoveryThatCrashedBetweenItsRenamesIsFinished() throws Exception {
    new RecoveryRequest(Kind.FORCE_NEW_CLUSTER, NOW, false).write(folder, null);
    run(NOW);
    UUID forced = found().cluster();
    Files.move(folder.resolve("store"), folder.resolve("store.new"));
    run(NOW);
    assertThat(found().cluster()).isEqualTo(forced);
  }

  @Test
  void aJournalKeepsAnElectorFromStartingWithEtcd() throws Exception {
    assertThatThrownBy(this::runWithEtcd)
        .hasMessageContainingAll("holds a journal", "koi backup", "koi restore", "koi rejoin");
    assertThat(found().cluster()).isEqualTo(OLD);
  }

  @Test
  void aRestoreIntoEtcdKeepsTheJournalAndSeedsANewGeneration() throws Exception {
    Seed seed = restoreIntoEtcd("saved", false);
    Image image = SnapshotCodec.decode(seed.state());
    assertThat(seed.store()).isNotEqualTo(OLD);
    assertThat(seed.index()).isEqualTo(5 + Recovery.REVISION_GAP);
    assertThat(seed.overwriteUntil()).isNull();
    assertThat(etcdStart(NOW).mayFound()).isFalse();
    assertThat(image.store().get(KEY)).isEqualTo(new Store.Item("saved", 5));
    assertThat(image.agreed().group(GroupName.DEFAULT)).isEqualTo(GroupState.FRESH);
    assertThat(StoreRecovery.origin(folder.resolve("store")).highWater().epoch()).isEqualTo(EPOCH);
    assertThat(files()).containsExactly("store", "store.old-20260102-030405");
  }

  @Test
  void onlyTheSameInterruptedRestoreKeepsItsUuid() throws Exception {
    UUID first = restoreIntoEtcd("saved", false).store();
    assertThat(restoreIntoEtcd("saved", false).store()).isEqualTo(first);
    UUID other = restoreIntoEtcd("other", false).store();
    assertThat(other).isNotEqualTo(first);
    new EtcdFiles(folder.resolve("store")).joined(other);
    assertThat(etcdStart(NOW)).isEqualTo(new EtcdStart(other, false, null));
    assertThat(restoreIntoEtcd("other", false).store()).isNotEqualTo(other);
  }

  @Test
  void thePermissionToOverwriteExpires() throws Exception {
    assertThat(restoreIntoEtcd("saved", true).overwriteUntil())
        .isEqualTo(NOW.plus(Duration.ofHours(1)));
    Seed later = requireNonNull(etcdStart(NOW.plus(Duration.ofMinutes(61))).seed());
    assertThat(later.overwriteUntil()).isNull();
  }

  @Test
  void anElectorOfEtcdBeginsNoEmptyStoreOfEitherBackend() throws Exception {
    new RecoveryRequest(Kind.REJOIN, NOW, false).write(folder, null);
    runWithEtcd();
    assertThat(etcdStart(NOW).mayFound()).isFalse();
    try (RealLedger ledger = new RealLedger(folder, _ -> {}, Measurements.NONE)) {
      ledger.joinedEtcd(OLD);
    }
    assertThatThrownBy(() -> run(NOW)).hasMessageContainingAll("a store in etcd", "koi restore");
    new RecoveryRequest(Kind.REJOIN, NOW, false).write(folder, null);
    run(NOW);
  }

  @Test
  void aNodeThatRejoinsRemembersWhichStoreItLeft() throws Exception {
    new RecoveryRequest(Kind.REJOIN, NOW, false).write(folder, null);
    run(NOW);
    try (RealLedger ledger = new RealLedger(folder, _ -> {}, Measurements.NONE)) {
      assertThat(ledger.found()).isNull();
      assertThat(ledger.origin().left()).isEqualTo(OLD);
    }
  }

  @Test
  void aRunningLedgerReplacesItsStoreAndKeepsTheEarlierOne() throws Exception {
    Ledger.Origin origin = new Ledger.Origin(new HighWater(EPOCH, LEASE.electorWait()), OLD);
    Ledger.Found next = new Ledger.Found(new UUID(8, 8), B, Stored.joiner());
    assertThat(replace(next, origin)).isEqualTo(new Ledger.Word.Reopened(next));
    assertThat(found()).isEqualTo(next);
    assertThat(StoreRecovery.origin(folder.resolve("store"))).isEqualTo(origin);
    assertThat(files()).hasSize(2);
    try (JournalFolder earlier = JournalFolder.open(folder.resolve(files().getLast()))) {
      assertThat(earlier.identity()).isEqualTo(new Note.Identity(OLD, A));
      assertThat(earlier.stored().log().last()).isEqualTo(3);
    }
  }

  @Test
  void aReplacementThatCannotBeWrittenLeavesTheStore() throws Exception {
    Files.createFile(folder.resolve("store.building"));
    Ledger.Found next = new Ledger.Found(new UUID(8, 8), B, Stored.joiner());
    assertThat(replace(next, Ledger.Origin.NONE)).isInstanceOf(Ledger.Word.Failed.class);
    run(NOW);
    assertThat(found().cluster()).isEqualTo(OLD);
  }

  @Test
  void onlyAReplacementBySomebodyElseIsReportedAsALoss() throws Exception {
    Path store = folder.resolve("store");
    ResourceCheck check = new ResourceCheck();
    var resource =
        new ResourceCheck.Resource("", store, ResourceCheck.Requirement.SAME_FOLDER, true, "", "");
    assertThat(check.check(resource)).isNull();
    replace(new Ledger.Found(new UUID(8, 8), B, Stored.joiner()), Ledger.Origin.NONE);
    assertThat(check.check(resource)).isNull();
    Files.move(store, folder.resolve("moved"));
    Files.move(folder.resolve(files().getLast()), store);
    assertThat(check.check(resource)).asString().contains("was replaced");
  }

  private Ledger.Word replace(Ledger.Found next, Ledger.Origin origin) throws Exception {
    BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    try (RealLedger ledger = new RealLedger(folder, events::add, Measurements.NONE)) {
      ledger.replace(next, origin);
      return ((Event.Kept) events.take()).word();
    }
  }
}
