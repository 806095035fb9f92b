package dev.koi.sim.guard;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles the C guard's decision code with the driver in test/guard/transcripts/driver, and runs
 * it.
 */
final class NativeGuardPlayer {

  private static final List<String> UNITS =
      List.of(
          "watch/loop",
          "watch/armed",
          "watch/suspension",
          "watch/takedown",
          "watch/emergency",
          "watch/device",
          "watch/trial",
          "common/base",
          "common/board",
          "common/suspension_word");

  /** What the driver replaces in those units. It also stands in for all other units. */
  private static final List<String> WRAPPED =
      List.of(
          "clock_gettime",
          "ppoll",
          "getpid",
          "getppid",
          "sendto",
          "socket",
          "mlockall",
          "flock",
          "kill",
          "prctl",
          "start_job",
          "kill_job",
          "write_text");

  private final Path folder;

  NativeGuardPlayer(Path root, Path folder) throws IOException, InterruptedException {
    this.folder = folder;
    String wrap =
        WRAPPED.stream().map(name -> ",--wrap=" + name).collect(Collectors.joining("", "-Wl", ""));
    // -Bsymbolic: libc has functions with the names of the guard's.
    compile(
        List.of("-shared", "-fPIC", wrap, "-Wl,-Bsymbolic,-z,lazy", "-o", "guard0.so"),
        UNITS.stream().map(unit -> root.resolve("guard/" + unit + ".c")));
    compile(
        List.of("-rdynamic", "-o", "driver"),
        Stream.of("main.c", "system.c")
            .map(root.resolve("test/guard/transcripts/driver")::resolve));
    Files.copy(folder.resolve("guard0.so"), folder.resolve("guard1.so"));
    Files.createFile(folder.resolve("device"));
  }

  /** Each case with its outputs between its inputs. */
  List<Transcript> play(List<Transcript> cases) throws IOException, InterruptedException {
    Path input = folder.resolve("input");
    Files.write(input, cases.stream().flatMap(each -> each.inputs().stream()).toList());
    ProcessBuilder driver =
        new ProcessBuilder(folder.resolve("driver").toString(), folder.toString());
    return Transcript.split(run(driver.redirectInput(input.toFile())).lines().toList());
  }

  private void compile(List<String> options, Stream<Path> sources)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("cc", "-std=c11", "-Wall", "-Wextra", "-DKOI_TEST"));
    command.addAll(options);
    sources.forEach(source -> command.add(source.toString()));
    command.add("-ldl");
    run(new ProcessBuilder(command));
  }

  private String run(ProcessBuilder builder) throws IOException, InterruptedException {
    Path errors = folder.resolve("errors");
    Process process = builder.directory(folder.toFile()).redirectError(errors.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(builder.command().getFirst() + " failed: " + Files.readString(errors));
    }
    return output;
  }
}
