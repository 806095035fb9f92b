package dev.koi.drivers.mariadb.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.policy.DeclaredDatabase;
import dev.koi.drivers.mariadb.facts.ArchivedTerm;
import dev.koi.drivers.mariadb.facts.BackupSet;
import dev.koi.drivers.mariadb.facts.GtidState;
import dev.koi.drivers.mariadb.plan.Identities;
import dev.koi.drivers.mariadb.plan.OptionFile;
import dev.koi.drivers.mariadb.plan.RestorePlanner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folder that all nodes share. {@code backups/LABEL} is a data directory. {@code binlogs/ID}
 * has the binary log of one promotion, so a former master never writes into its successor's files.
 */
public record Repository(Instance db) {
  private static final String RECORD = "koi_record";
  private static final String RESUMED = "koi_resumed";
  private static final String OWNER = "owner";

  public static boolean isConfigured(Instance db) {
    return db.call().has("BACKUP_FOLDER");
  }

  public Path folder() {
    if (!isConfigured(db)) {
      throw new Failure("Backups need a folder: give the service the parameter backup_folder.");
    }
    Path folder = Path.of(db.call().get("BACKUP_FOLDER"));
    if (!Files.isDirectory(folder)) {
      throw new Failure("The backup folder " + folder + " does not exist. Is it mounted?");
    }
    return folder;
  }

  public Path backup(String label) {
    return folder().resolve("backups").resolve(label);
  }

  public Path term(String name) {
    return folder().resolve("binlogs").resolve(name);
  }

  /** The oldest first. */
  public List<BackupSet> backups() {
    return recorded("backups").map(path -> BackupSet.parse(Disk.name(path), record(path))).toList();
  }

  /** The oldest first. */
  public List<ArchivedTerm> terms() {
    return recorded("binlogs")
        .map(path ->
            ArchivedTerm.parse(Disk.name(path), record(path))
                .resumedAt(GtidState.parse(Disk.firstLine(path.resolve(RESUMED)))))
        .sorted(Comparator.comparingLong(ArchivedTerm::begun))
        .toList();
  }

  private Stream<Path> recorded(String kind) {
    return Disk.list(folder().resolve(kind)).stream()
        .filter(path -> Files.exists(path.resolve(RECORD)));
  }

  private static String record(Path folder) {
    return Disk.firstLine(folder.resolve(RECORD));
  }

  /** Makes a backup or an archived log count. */
  public void record(Path folder, String text) {
    Instance.store(folder.resolve(RECORD), text + "\n");
  }

  void record(ArchivedTerm term, Path lastFile) {
    record(term(term.name()), term.text() + "\n" + Disk.name(lastFile));
  }

  /** The name of the binary log in which the term ends; empty if koi 0.3.0 has archived it. */
  String lastFile(ArchivedTerm term) {
    return Text.after(Disk.read(term(term.name()).resolve(RECORD)), "\n").strip();
  }

  void recordGap(Path term, GtidState resumed) {
    Instance.store(term.resolve(RESUMED), resumed.text() + "\n");
  }

  /**
   * Whether the primary is empty, and this folder has another database's backups. Its log is then
   * not archived, because a restore to the latest state would take that for the newest history.
   */
  public boolean awaitsRestore() {
    DeclaredDatabase declared = new DeclaredDatabase(db.call());
    boolean concerned = declared.isDeclared() || declared.mustAwaitRestore() || isForeign();
    if (!concerned || declared.hasBegun() || !new DataDirectory(db).isEmpty()) {
      return false;
    }
    try (Connection session = new Server(db).connect()) {
      return RestorePlanner.hasForeign(backups(), Server.applied(session));
    }
  }

  public boolean isClaimed() {
    return Files.exists(Path.of(db.call().get("BACKUP_FOLDER"), OWNER));
  }

  /** Whether another cluster or service has claimed it. */
  public boolean isForeign() {
    return isClaimed() && !Disk.firstLine(folder().resolve(OWNER)).equals(ownClaim());
  }

  private String ownClaim() {
    return HexFormat.of().formatHex(Identities.digest("owner " + db.secret()), 0, 8);
  }

  /** Only one service may write here. Another cluster may read, to restore. */
  public void claim() {
    Path file = folder().resolve(OWNER);
    if (!isClaimed()) {
      Instance.store(file, ownClaim() + "\n");
    } else if (isForeign()) {
      throw new Failure(
          folder()
              + " belongs to another cluster or service. If this one replaces that, restore its"
              + " data, and only then delete "
              + file
              + ".");
    }
  }

  /** Keeps the newest backups and the logs that they need. */
  public void expire(long keep) {
    List<BackupSet> all = backups();
    List<BackupSet> kept = all.subList((int) Math.max(0, all.size() - keep), all.size());
    all.stream().filter(old -> !kept.contains(old)).forEach(old -> remove(backup(old.label())));
    List<ArchivedTerm> terms = terms();
    for (ArchivedTerm term : terms) {
      if (!term.equals(terms.getLast()) && RestorePlanner.isObsolete(term, kept)) {
        remove(term(term.name()));
        continue;
      }
      List<Path> files = new Logs(term(term.name())).files(OptionFile.BINARY_LOG);
      for (int i = 0; i + 1 < files.size(); i++) {
        Optional<GtidState> end = Logs.stateBefore(files.get(i + 1));
        if (end.isPresent() && kept.stream().allMatch(one -> one.state().includes(end.get()))) {
          Disk.delete(files.get(i));
        }
      }
    }
  }

  /** Removes what interrupted backups have left. */
  public void removeUnfinished() {
    Disk.list(folder().resolve("backups")).stream()
        .filter(path -> Disk.name(path).matches("\\d{8}T\\d{6}Z"))
        .filter(path -> !Files.exists(path.resolve(RECORD)))
        .forEach(Disk::deleteTree);
  }

  private static void remove(Path folder) {
    Disk.delete(folder.resolve(RECORD));
    Disk.deleteTree(folder);
  }
}
