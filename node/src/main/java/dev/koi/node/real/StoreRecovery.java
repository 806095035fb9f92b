package dev.koi.node.real;

import dev.koi.config.Configuration;
import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.recovery.RecoveryRequest;
import dev.koi.config.recovery.StoreFolder;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.collect.Bytes;
import dev.koi.core.join.JoinRecords;
import dev.koi.core.join.JoinedNode;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.MemberId;
import dev.koi.core.name.NodeName;
import dev.koi.core.raft.Members;
import dev.koi.core.raft.Stored;
import dev.koi.core.recovery.Recovery;
import dev.koi.node.consensus.RecoveredState;
import dev.koi.node.journal.DamagedJournal;
import dev.koi.node.journal.JournalFolder;
import dev.koi.node.port.Ledger;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.journal.Note;
import dev.koi.wire.store.Image;
import dev.koi.wire.store.SnapshotCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link RecoveryRequest} before the journal is opened. The new store is built aside,
 * and a crash at any moment leaves either the request or a complete new store. The old one is
 * renamed, never deleted.
 */
public final class StoreRecovery {

  private static final String BUILDING = RealLedger.FOLDER + ".building";
  private static final String READY = RealLedger.FOLDER + ".new";

  /**
   * In the new store's folder: the highest epoch and the longest wait of the old state, and its
   * uuid.
   */
  private static final String ORIGIN = "origin";

  private static final UUID NO_STORE = new UUID(0, 0);
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private final Path stateFolder;
  private final Path store;
  private final NodeName self;
  private final Configuration.Cluster cluster;
  private final Consumer<String> log;

  /** The caller holds the lock of the state folder. */
  public StoreRecovery(
      Path stateFolder, NodeName self, Configuration.Cluster cluster, Consumer<String> log) {
    this.stateFolder = stateFolder;
    this.store = stateFolder.resolve(RealLedger.FOLDER);
    this.self = self;
    this.cluster = cluster;
    this.log = log;
  }

  /**
   * Does nothing without a request.
   *
   * @throws IOException if it fails; then the store is as it was, and the request is withdrawn.
   *     Also if the store folder is of another backend than the configured one
   */
  public void run(Instant now) throws IOException {
    Path ready = stateFolder.resolve(READY);
    if (!Files.exists(ready)) {
      try {
        prepare(RecoveryRequest.read(stateFolder), now);
      } catch (IOException | DamagedJournal e) {
        RecoveryRequest.withdraw(stateFolder);
        discard(stateFolder.resolve(BUILDING));
        throw new IOException("the store was not replaced, and is as it was: " + e.getMessage(), e);
      }
    }
    RecoveryRequest.withdraw(stateFolder);
    Path aside = Files.exists(ready) ? install(stateFolder, now) : null;
    if (aside != null) {
      log.accept("The earlier store is kept in " + aside);
    }
    String mismatch = new StoreFolder(store).mismatch(cluster);
    if (mismatch != null) {
      throw new IOException(mismatch);
    }
  }

  private void prepare(@Nullable RecoveryRequest request, Instant now)
      throws IOException, DamagedJournal {
    if (request == null) {
      return;
    }
    if (request.isExpired(now)) {
      log.accept(
          "Ignored `koi "
              + request.kind().word()
              + "` of "
              + request.created()
              + ": it has expired");
      return;
    }
    Path building = beginBuilding(stateFolder);
    switch (request.kind()) {
      case RESTORE -> restore(building, request.overwrite(), now);
      case FORCE_NEW_CLUSTER -> force(building);
      case REJOIN -> writeOrigin(building, HighWater.NONE, formerStore());
    }
    finishBuilding(stateFolder);
  }

  private void restore(Path building, boolean overwrite, Instant now)
      throws IOException, DamagedJournal {
    Backup backup = Backup.decode(Files.readAllBytes(RecoveryRequest.backupFile(stateFolder)));
    Set<String> addresses =
        cluster.transport().stream().map(Endpoint::text).collect(Collectors.toSet());
    if (cluster.etcd() != null) {
      new EtcdFiles(building).writeSeed(seed(backup, addresses, now), overwrite);
      writeOrigin(building, Recovery.origin(backup.image().agreed()), NO_STORE);
      log.accept("The backup of " + backup.created() + " will be written to etcd as a new store");
      return;
    }
    List<NodeName> voters =
        Stream.concat(cluster.electors().stream(), stillPending().stream()).toList();
    found(
        building,
        new RecoveredState(backup.image(), backup.index(), Members.NOBODY),
        voters,
        node -> addresses.contains(node.address()));
    log.accept(
        "Restored the backup of "
            + backup.created()
            + " as a new store; this node is its only voter");
  }

  /**
   * A restore that is repeated before it was seen to end keeps its uuid: it may have reached etcd,
   * and must not take its own work for another store.
   */
  private Backup seed(Backup backup, Set<String> addresses, Instant now) throws IOException {
    Backup pending = null;
    try {
      pending = new EtcdFiles(store).seed();
    } catch (IOException e) {
      log.accept("The restore that is set aside is damaged: " + e.getMessage());
    }
    if (pending != null) {
      Backup again = seed(backup, addresses, pending.store(), now);
      if (again.index() == pending.index() && again.state().equals(pending.state())) {
        return again;
      }
    }
    return seed(backup, addresses, UUID.randomUUID(), now);
  }

  private Backup seed(Backup backup, Set<String> addresses, UUID uuid, Instant now)
      throws IOException {
    Image old = backup.image();
    long index = backup.index() + Recovery.REVISION_GAP;
    Recovery.readmit(
        old.store(), index, List.of(), node -> addresses.contains(node.address()), uuid);
    Bytes state = SnapshotCodec.encode(new Image(old.store(), Recovery.vacated(old.agreed())));
    return new Backup(now, cluster.id(), uuid, index, state);
  }

  /**
   * Those who wait for their votes since an earlier recovery, and are no longer listed as electors.
   */
  private List<NodeName> stillPending() throws IOException {
    try {
      return new StoreFolder(store).hasJournal()
          ? new JoinRecords(replay().image().store()).pending()
          : List.of();
    } catch (DamagedJournal e) {
      log.accept("The store that is set aside is damaged: " + e.getMessage());
      return List.of();
    }
  }

  private void force(Path building) throws IOException, DamagedJournal {
    if (cluster.etcd() != null) {
      throw new IOException("the store is etcd, which has no voters to force; use `koi restore`");
    }
    RecoveredState own = replay();
    if (own.last() == 0) {
      throw new IOException(
          "this node has no copy of the store; use another node, or `koi restore`");
    }
    // A learner that came by `koi join` is distant, or was about to vote. It is admitted as before.
    JoinRecords joined = new JoinRecords(own.image().store());
    Stream<NodeName> learners =
        own.members().learners().stream()
            .map(MemberId::name)
            .filter(name -> joined.node(name) != null);
    found(
        building,
        own,
        Stream.concat(own.members().electors().stream(), learners).distinct().toList(),
        _ -> true);
    log.accept(
        "Began a new store from this node's log up to entry " + own.last() + ", with one voter");
  }

  private RecoveredState replay() throws IOException, DamagedJournal {
    try (JournalFolder journal = JournalFolder.open(store)) {
      Stored stored = journal.stored();
      return RecoveredState.replay(stored.snapshot(), stored.log());
    }
  }

  private void found(
      Path building, RecoveredState old, List<NodeName> voters, Predicate<JoinedNode> isOurs)
      throws IOException, DamagedJournal {
    Recovery.readmit(old.image().store(), old.firstIndex(), voters, isOurs, UUID.randomUUID());
    MemberId member = new MemberId(self, UUID.randomUUID());
    writeJournal(
        building,
        new Ledger.Found(UUID.randomUUID(), member, old.journalFor(Members.of(List.of(member)))));
    writeOrigin(building, Recovery.origin(old.image().agreed()), NO_STORE);
  }

  /** See {@link Ledger#replace}. The caller has closed the journal. */
  static void replace(Path stateFolder, Ledger.Found next, Ledger.Origin origin, Instant now)
      throws IOException, DamagedJournal {
    Path building = beginBuilding(stateFolder);
    writeJournal(building, next);
    writeOrigin(building, origin.highWater(), Objects.requireNonNullElse(origin.left(), NO_STORE));
    finishBuilding(stateFolder);
    ResourceCheck.expectReplacement(
        stateFolder.resolve(RealLedger.FOLDER), stateFolder.resolve(READY));
    install(stateFolder, now);
  }

  private static void writeJournal(Path folder, Ledger.Found found)
      throws IOException, DamagedJournal {
    try (JournalFolder journal = JournalFolder.open(folder)) {
      journal.begin(new Note.Identity(found.cluster(), found.member()), found.stored());
      journal.flush();
    }
  }

  private static Path beginBuilding(Path stateFolder) throws IOException {
    Path building = stateFolder.resolve(BUILDING);
    discard(building);
    return Files.createDirectory(
        building,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  private static void finishBuilding(Path stateFolder) throws IOException {
    Files.move(
        stateFolder.resolve(BUILDING), stateFolder.resolve(READY), StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(stateFolder);
  }

  private UUID formerStore() throws IOException {
    if (!Files.isDirectory(store)) {
      return NO_STORE;
    }
    try (JournalFolder journal = JournalFolder.open(store)) {
      Note.Identity identity = journal.identity();
      return identity == null ? NO_STORE : identity.cluster();
    } catch (DamagedJournal e) {
      log.accept("The store that is set aside is damaged: " + e.getMessage());
      return NO_STORE;
    }
  }

  private static void writeOrigin(Path folder, HighWater old, UUID left) throws IOException {
    String text = old.epoch().number() + " " + old.electorWait().toNanos() + " " + left + "\n";
    DurableFiles.write(folder.resolve(ORIGIN), text, DurableFiles.PRIVATE);
  }

  /** Whether a recovery made this store folder. */
  static boolean isRecovered(Path folder) {
    return Files.exists(folder.resolve(ORIGIN));
  }

  /** What the store in this folder knows of the one that it replaced. */
  static Ledger.Origin origin(Path folder) throws IOException {
    Path file = folder.resolve(ORIGIN);
    if (!Files.exists(file)) {
      return Ledger.Origin.NONE;
    }
    String[] words = Files.readString(file, StandardCharsets.ISO_8859_1).strip().split(" ", -1);
    try {
      if (words.length != 3) {
        throw new IllegalArgumentException("expected an epoch, a time and a uuid");
      }
      Epoch epoch = new Epoch(Long.parseLong(words[0]));
      UUID left = UUID.fromString(words[2]);
      return new Ledger.Origin(
          new HighWater(epoch, Duration.ofNanos(Long.parseLong(words[1]))),
          left.equals(NO_STORE) ? null : left);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Puts the finished store in place. Returns where the earlier one is now; null if none was. */
  private static @Nullable Path install(Path stateFolder, Instant now) throws IOException {
    Path store = stateFolder.resolve(RealLedger.FOLDER);
    Path aside = null;
    if (Files.exists(store)) {
      String name = RealLedger.FOLDER + ".old-" + STAMP.format(now);
      aside = stateFolder.resolve(name);
      for (int i = 2; Files.exists(aside); i++) {
        aside = stateFolder.resolve(name + "-" + i);
      }
      Files.move(store, aside, StandardCopyOption.ATOMIC_MOVE);
    }
    Files.move(stateFolder.resolve(READY), store, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(stateFolder);
    return aside;
  }

  /** Removes a new store that was not finished. */
  private static void discard(Path building) throws IOException {
    if (Files.exists(building)) {
      try (Stream<Path> files = Files.list(building)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(building);
    }
  }
}
