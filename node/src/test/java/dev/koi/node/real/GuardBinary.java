package dev.koi.node.real;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * koi-guard, compiled once for the tests: in this build the last resort writes a file instead of rebooting
 * the machine, and any file is a watchdog device.
 */
public final class GuardBinary {

  public static final Path PATH = compile();

  private GuardBinary() {}

  private static Path compile() {
    Path source = Path.of("..", "guard").toAbsolutePath().normalize();
    Path target = Path.of("target", "koi-guard").toAbsolutePath();
    String options = "cc -std=c11 -O2 -Wall -Wextra -Werror -DKOI_TEST -o";
    List<String> command = new ArrayList<>(List.of(options.split(" ", -1)));
    command.add(target.toString());
    try (Stream<Path> files = Files.walk(source)) {
      files.map(Path::toString).filter(name -> name.endsWith(".c")).sorted().forEach(command::add);
      Files.createDirectories(target.getParent());
      Process cc = new ProcessBuilder(command).redirectErrorStream(true).start();
      String said = new String(cc.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (cc.waitFor() != 0) {
        throw new IllegalStateException(String.join(" ", command) + " failed:\n" + said);
      }
    } catch (IOException e) {
      throw new IllegalStateException("these tests need a C compiler named cc: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
    return target;
  }
}
