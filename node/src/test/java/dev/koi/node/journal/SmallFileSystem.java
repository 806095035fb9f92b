package dev.koi.node.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file system that a test may fill, in a mount namespace of its own. */
public final class SmallFileSystem {
  private static final String MOUNT = "mount -t tmpfs -o size=4m,nr_inodes=100 small \"$0\"";

  private SmallFileSystem() {}

  /** Runs the main method of the class with the mounted folder as its argument. It must succeed. */
  public static void run(Class<?> main, Path folder) throws IOException, InterruptedException {
    Process trial =
        new ProcessBuilder("sh", "-c", "unshare -Urm " + MOUNT, folder.toString()).start();
    assumeTrue(trial.waitFor() == 0, "cannot mount here: neither root nor user namespaces");
    Process process =
        new ProcessBuilder(
                "unshare",
                "-Urm",
                "sh",
                "-c",
                MOUNT + " && exec \"$@\" \"$0\"",
                folder.toString(),
                ProcessHandle.current().info().command().orElseThrow(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** Takes all space and all inodes that are free. */
  public static void fill(Path folder) {
    assertThatThrownBy(
            () -> {
              try (OutputStream out = Files.newOutputStream(Files.createTempFile(folder, "", ""))) {
                while (true) {
                  out.write(new byte[4096]);
                }
              }
            })
        .isInstanceOf(IOException.class);
    assertThatThrownBy(
            () -> {
              while (true) {
                Files.createTempFile(folder, "", "");
              }
            })
        .isInstanceOf(IOException.class);
  }
}
