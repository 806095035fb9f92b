package dev.koi.cli.setup;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Where {@code koi init} and {@code koi join} write koi.conf. */
public final class ConfigPlace {

  private ConfigPlace() {}

  /**
   * Below {@code --folder}; else where an installed package keeps it, if this user may write there;
   * else in the working directory.
   */
  public static Path of(@Nullable Path folder) {
    Path installed = installed();
    if (folder == null && installed != null && Files.isWritable(installed)) {
      return installed.resolve("koi.conf");
    }
    return (folder == null ? Path.of("") : folder).resolve("koi.conf");
  }

  /** Whether the service of an installed package starts koinode with this file. */
  public static boolean isInstalled(Path file) {
    Path installed = installed();
    return installed != null
        && file.toAbsolutePath().normalize().equals(installed.resolve("koi.conf"));
  }

  /** The launcher of a package sets it. */
  private static @Nullable Path installed() {
    String folder = System.getProperty("koi.confdir");
    return folder == null ? null : Path.of(folder);
  }
}
