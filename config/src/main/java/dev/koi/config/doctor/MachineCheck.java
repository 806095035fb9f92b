package dev.koi.config.doctor;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.koi.config.Configuration;
import dev.koi.config.info.InfoText;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.wire.api.NodeFacts.Item;
import dev.koi.wire.api.NodeFacts.Measurement;
import dev.koi.wire.api.NodeFacts.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Measures the state folder's disk and takes the digests of the scripts. It blocks. */
public final class MachineCheck {

  private static final int FLUSHES = 5;
  private static final int BLOCK_BYTES = 4096;
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final int MAX_FOLDER_ENTRIES = 1000;

  private final List<Item> scripts = new ArrayList<>();
  private final List<String> unreadable = new ArrayList<>();

  private MachineCheck() {}

  public static Measurement measure(Configuration configuration, NodeName node) {
    MachineCheck check = new MachineCheck();
    if (configuration.node().runner()) {
      check.folder(GroupName.DEFAULT.text(), Path.of(configuration.service().folder()), "");
      configuration
          .groups()
          .named()
          .forEach((name, group) -> {
            Path folder = Path.of(group.folder());
            if (group.spec().allows(node) && group.type() == GroupSpec.Type.PACKAGE) {
              check.file(name.text(), folder.resolve(name.text()), name.text());
            } else if (group.spec().allows(node)) {
              check.folder(name.text(), folder, "");
            }
          });
    }
    Storage disk = disk(Path.of(configuration.node().stateDir()));
    return new Measurement(0, disk, check.scripts, check.unreadable, List.of());
  }

  private static Storage disk(Path folder) {
    Path file = folder.resolve(".doctor-" + UUID.randomUUID());
    try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE)) {
      long[] micros = new long[FLUSHES];
      for (int i = 0; i < FLUSHES; i++) {
        long start = System.nanoTime();
        channel.write(ByteBuffer.allocate(BLOCK_BYTES));
        channel.force(false);
        micros[i] = (System.nanoTime() - start) / 1000;
      }
      Arrays.sort(micros);
      return new Storage(
          folder.toString(), micros[FLUSHES / 2], folder.toFile().getUsableSpace(), null);
    } catch (IOException e) {
      return new Storage(folder.toString(), 0, 0, cause(e));
    }
  }

  /** The services folder if the prefix is empty, else the folder of one service. */
  private void folder(String group, Path folder, String prefix) {
    if (Files.notExists(folder)) {
      return; // the node does not run the group, and its status says so where that matters
    }
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted().limit(MAX_FOLDER_ENTRIES).toList()) {
        String name = String.valueOf(entry.getFileName());
        if (name.startsWith(".") || name.endsWith("~")) {
          continue;
        }
        if (!Files.isDirectory(entry)) {
          file(group, entry, prefix + name);
        } else if (prefix.isEmpty()) {
          folder(group, entry, name + "/");
        }
      }
    } catch (IOException e) {
      unreadable.add(folder + ": " + cause(e));
    } catch (UncheckedIOException e) {
      unreadable.add(folder + ": " + e.getMessage());
    }
  }

  /** Other files than executables and service.conf may be a service's data. */
  private void file(String group, Path file, String name) {
    if (!Files.isRegularFile(file)) {
      return;
    }
    if (file.endsWith("service.conf")) {
      // A digest of the values would let its reader test guesses of a password.
      String text = ServiceConfText.of(InfoText.read(file).entries());
      scripts.add(new Item(group, name, digest(text.getBytes(StandardCharsets.UTF_8))));
    } else if (Files.isExecutable(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        scripts.add(new Item(group, name, digest(in.readNBytes(MAX_FILE_BYTES))));
      } catch (IOException e) {
        unreadable.add(file + ": " + cause(e));
      }
    }
  }

  private static String digest(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, 6);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String cause(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    return e instanceof NoSuchFileException ? "it does not exist" : String.valueOf(e.getMessage());
  }
}
