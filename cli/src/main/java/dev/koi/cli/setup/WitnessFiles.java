package dev.koi.cli.setup;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.config.WitnessLayout;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.join.JoinToken;
import dev.koi.config.keys.ClusterKey;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What {@code koi witness} reads and changes in the folder of a witness. */
public record WitnessFiles(WitnessLayout layout) {

  /** The one before it is that of a node on the same machine. */
  private static final int FIRST_PORT = 42013;

  private static final int LAST_PORT = 42999;

  /** The text of the file {@code disabled} until a cluster's files are complete. */
  private static final String ADDING = "`koi witness add` has not finished; run it again";

  /**
   * Waits until no other command changes the folder; closing the result lets the next one go on.
   */
  public FileChannel lock() throws IOException {
    FileChannel channel =
        FileChannel.open(
            layout.root().resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      var _ = channel.lock();
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Null if it cannot be used; the witness says why. */
  public @Nullable Configuration configuration(String cluster) {
    return Loader.loadAtStart(List.of(layout.configuration(cluster)), null).configuration();
  }

  /** Why the cluster is disabled, which may be empty; null if it is not. */
  public @Nullable String whyDisabled(String cluster) throws IOException {
    Path file = layout.disabled(cluster);
    return Files.exists(file) ? Files.readString(file).strip() : null;
  }

  /** Whether an earlier {@code add} of this name was interrupted. */
  public boolean isBeingAdded(String cluster) throws IOException {
    return ADDING.equals(whyDisabled(cluster));
  }

  /** Whether the token is for the cluster in this folder. False if its key cannot be read. */
  public boolean isOfCluster(JoinToken token, String cluster) {
    Configuration configuration = configuration(cluster);
    try {
      return configuration != null && token.wasIssuedWith(ClusterKey.ring(configuration.cluster()));
    } catch (IOException _) {
      return false; // that folder cannot vote either, and `koi witness list` names the cause
    }
  }

  /** The port that was asked for, or the first free one, given the folders of these clusters. */
  public int port(@Nullable Integer wanted, List<String> others) throws IOException {
    Set<Integer> taken = new HashSet<>();
    for (String other : others) {
      Configuration configuration = configuration(other);
      if (configuration != null) {
        taken.add(configuration.node().port());
      }
    }
    int first = wanted == null ? FIRST_PORT : wanted;
    int last = wanted == null ? LAST_PORT : wanted;
    for (int port = first; port <= last; port++) {
      if (!taken.contains(port) && isFree(port)) {
        return port;
      }
    }
    throw new IOException(
        (first == last ? "UDP port " + first + " is" : "UDP ports " + first + "-" + last + " are")
            + " in use; choose another with --port");
  }

  private static boolean isFree(int port) throws IOException {
    try (DatagramSocket _ = new DatagramSocket(port)) {
      return true;
    } catch (BindException _) {
      return false;
    }
  }

  /** Makes the cluster's folder, which the witness sees as disabled from its first moment on. */
  public void create(String cluster) throws IOException {
    Path aside = layout.root().resolve(".new");
    DurableFiles.deleteTree(aside);
    Files.createDirectory(
        aside, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    DurableFiles.write(
        aside.resolve(layout.disabled(cluster).getFileName()), ADDING + "\n", DurableFiles.PRIVATE);
    Files.move(aside, layout.folder(cluster));
    DurableFiles.sync(layout.root());
  }

  /** Completes the koi.conf that a join has written, and lets the witness start the elector. */
  public void enable(String cluster) throws IOException {
    Path file = layout.configuration(cluster);
    String text =
        Files.readString(file)
            .replace("Written by koi init.", "Written by koi witness add.")
            .replaceFirst("(?m)^  runner .*\n", "$0" + WitnessLayout.NODE_LINES);
    DurableFiles.write(file, text, DurableFiles.PRIVATE);
    Files.delete(layout.disabled(cluster));
    DurableFiles.sync(layout.folder(cluster));
  }

  /** Makes the witness stop the elector. */
  public void disable(String cluster, String why) throws IOException {
    DurableFiles.write(layout.disabled(cluster), why + "\n", DurableFiles.PRIVATE);
  }

  /** Renames it first, so that the witness never starts an elector on a part of the files. */
  public void delete(String cluster) throws IOException {
    Path aside = layout.root().resolve(".removed");
    DurableFiles.deleteTree(aside);
    Files.move(layout.folder(cluster), aside);
    DurableFiles.sync(layout.root());
    DurableFiles.deleteTree(aside);
  }
}
