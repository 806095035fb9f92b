package dev.koi.node.real;

import dev.koi.core.name.NodeName;
import dev.koi.core.runner.PackageParameters;
import dev.koi.services.ScriptFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The control script of a package. Its methods block.
 *
 * @param guard koi-guard, which runs it with normal priority and a time limit; null if it is not
 *     installed
 */
record ControlScript(Path path, @Nullable Path guard) {

  private static final int MAX_SECONDS = 12;
  private static final int SEARCHED_BYTES = 256 * 1024;
  private static final Pattern PRIORITY =
      Pattern.compile("\\b(\\w{1,64})" + PackageParameters.PRIORITY + "=");

  /**
   * The file, which can be run.
   *
   * @throws NoSuchFileException if it is not there
   * @throws IOException with a clause for the administrator, if it cannot be run
   */
  ScriptFile inspect() throws IOException {
    ScriptFile file = ScriptFile.inspect(path);
    if (file == null) {
      throw new NoSuchFileException(path.toString(), null, "there is no such control script");
    }
    if (Files.isDirectory(path)) {
      throw new IOException(path + " is a folder, not a control script");
    }
    var defect = file.defect();
    if (defect != null) {
      throw new IOException(path + " cannot be run: " + defect.cause() + "; " + defect.remedy());
    }
    return file;
  }

  /** The hosts for which its text sets a priority. They need not be up to be found this way. */
  Set<NodeName> hostsWithPriority() throws IOException {
    Set<NodeName> hosts = new LinkedHashSet<>();
    try (InputStream in = Files.newInputStream(path)) {
      Matcher found =
          PRIORITY.matcher(new String(in.readNBytes(SEARCHED_BYTES), StandardCharsets.ISO_8859_1));
      while (found.find()) {
        hosts.add(new NodeName(found.group(1)));
      }
    }
    return hosts;
  }

  /**
   * Asks the script with {@code echo NAME}.
   *
   * @param nodes whose priority to ask for
   * @throws IOException with a clause for the administrator
   */
  PackageParameters parameters(Collection<NodeName> nodes) throws IOException {
    List<String> names = PackageParameters.names(nodes);
    String[] parts = echo(names).split("\0", -1);
    if (parts.length != 2 * names.size() + 1) {
      throw new IOException(path + ": `echo` printed binary data");
    }
    Map<String, String> printed = new HashMap<>();
    for (int i = 0; i < names.size(); i++) {
      if (parts[2 * i + 1].equals("1")) { // else it does not know the verb or the name
        printed.put(names.get(i), parts[2 * i].lines().reduce("", (_, last) -> last).strip());
      }
    }
    try {
      return PackageParameters.parse(printed);
    } catch (IllegalArgumentException e) {
      throw new IOException(path + ": " + e.getMessage(), e);
    }
  }

  private String echo(List<String> names) throws IOException {
    if (guard == null) {
      throw new IOException("packages need the program koi-guard, which is not installed");
    }
    List<String> command =
        new ArrayList<>(List.of(guard.toString(), "package", "echo", path.toString()));
    command.addAll(names);
    Process process =
        new ProcessBuilder(command)
            .directory(path.toFile().getParentFile())
            .redirectInput(new File("/dev/null"))
            .start();
    try (InputStream out = process.getInputStream();
        InputStream errors = process.getErrorStream()) {
      // Read only what is there at its end: a background child may keep the pipes open.
      if (!process.waitFor(MAX_SECONDS, TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        throw new IOException(path + ": `echo` did not end within " + MAX_SECONDS + " s");
      }
      if (process.exitValue() != 0) {
        throw new IOException(
            path + ": " + available(errors).lines().reduce("`echo` failed", (_, last) -> last));
      }
      return available(out);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(path + ": interrupted while it was read", e);
    }
  }

  private static String available(InputStream in) throws IOException {
    return new String(in.readNBytes(in.available()), StandardCharsets.UTF_8);
  }
}
