package dev.koi.config.recovery;

import dev.koi.config.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Asks koinode to replace its store before it opens it the next time. It is a file in the state
 * folder, so it also works for a daemon that cannot start. It expires: a request that was forgotten
 * must not replace the store at some restart months later.
 *
 * @param overwrite whether a restore may replace a store in etcd
 */
public record RecoveryRequest(Kind kind, Instant created, boolean overwrite) {

  public static final Duration LIFETIME = Duration.ofHours(1);

  private static final String FILE = "recovery";
  private static final String BACKUP = "recovery.backup";
  private static final String OVERWRITE = "overwrite";

  /** What takes the place of the store. */
  public enum Kind {
    /** A new store of this one voter, with the state of the backup beside the request. */
    RESTORE("restore"),
    /** The same with the state of this node's own log. */
    FORCE_NEW_CLUSTER("force-new-cluster"),
    /** Nothing: the node joins the store that another node has begun. */
    REJOIN("rejoin");

    private final String word;

    Kind(String word) {
      this.word = word;
    }

    /** The command that asks for it. */
    public String word() {
      return word;
    }
  }

  public static Path file(Path stateFolder) {
    return stateFolder.resolve(FILE);
  }

  public static Path backupFile(Path stateFolder) {
    return stateFolder.resolve(BACKUP);
  }

  /** A clock that was set back counts too. */
  public boolean isExpired(Instant now) {
    return Duration.between(created, now).abs().compareTo(LIFETIME) > 0;
  }

  /** The files belong to the owner of the folder, as whom the daemon runs. */
  public void write(Path stateFolder, byte @Nullable [] backup) throws IOException {
    withdraw(stateFolder);
    UserPrincipal owner = Files.getOwner(stateFolder);
    if (backup != null) {
      DurableFiles.writeFor(owner, backupFile(stateFolder), backup, DurableFiles.PRIVATE);
    }
    String line = kind.word() + " " + created + (overwrite ? " " + OVERWRITE : "");
    DurableFiles.writeFor(
        owner,
        file(stateFolder),
        (line + "\n").getBytes(StandardCharsets.UTF_8),
        DurableFiles.PUBLIC);
  }

  /** Null if there is none. */
  public static @Nullable RecoveryRequest read(Path stateFolder) throws IOException {
    Path file = file(stateFolder);
    if (!Files.exists(file)) {
      return null;
    }
    String[] words = Files.readString(file, StandardCharsets.ISO_8859_1).strip().split(" ", -1);
    boolean overwrite = words.length == 3 && words[2].equals(OVERWRITE);
    try {
      for (Kind kind : Kind.values()) {
        if ((words.length == 2 || overwrite) && words[0].equals(kind.word())) {
          return new RecoveryRequest(kind, Instant.parse(words[1]), overwrite);
        }
      }
    } catch (DateTimeException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    throw new IOException(file + ": not a request that this koi knows");
  }

  public static void withdraw(Path stateFolder) throws IOException {
    boolean was = Files.deleteIfExists(file(stateFolder));
    if (Files.deleteIfExists(backupFile(stateFolder)) || was) {
      DurableFiles.sync(stateFolder);
    }
  }
}
