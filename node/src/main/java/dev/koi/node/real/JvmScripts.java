package dev.koi.node.real;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServerProcess;
import dev.koi.node.guard.Companion;
import dev.koi.node.os.UserLocale;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.services.Defect;
import dev.koi.services.DriverFolder;
import dev.koi.services.ScriptHeader;
import dev.koi.services.definition.Redaction;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Scripts where there is no koi-guard, which only {@code node.guard off} allows. Each runs as {@code setsid
 * SCRIPT | cat}: Java can give a child no session, and closes its pipe when it ends, which would kill the
 * background children that still write. Unlike with {@link RealScripts} nobody reads the services' output
 * once the daemon is gone.
 */
public final class JvmScripts implements Scripts, AutoCloseable {

  /** Output ends with its script, unless background children keep it open: then it is awaited so long. */
  private static final Duration LAST_WORDS = Duration.ofMillis(250);

  private static final int MOST_KILLS = 100;

  private static final int CHUNK_BYTES = 64 * 1024;
  private static final int TAIL_BYTES = 4096;

  /** After so many reads of one script's output each is followed by a pause: its writer waits, not we. */
  private static final int UNPACED_READS = 32;

  private static final Duration READ_PAUSE = Duration.ofMillis(5);

  private final Consumer<Event> inbox;
  private final BiConsumer<String, String> log;
  private final ScriptLog scriptLog;

  /** Obeys in order, and not on the loop; nobody else touches {@link #leaders}. */
  private final ScheduledExecutorService worker =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  /** The scripts of whose sessions somebody may be left, by launch. */
  private final Map<Long, Process> leaders = new HashMap<>();

  /**
   * Scripts of one daemon.
   *
   * @param log gets each line of output, with the label of its launch
   */
  public JvmScripts(Consumer<Event> inbox, BiConsumer<String, String> log) {
    this.inbox = inbox;
    this.log = log;
    this.scriptLog = new ScriptLog(log, System::nanoTime);
    // An empty session is forgotten before its number can come round to a stranger.
    var _ = worker.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
  }

  /** Leaves what runs alone. */
  @Override
  public void close() {
    worker.shutdown();
  }

  @Override
  public void launch(Launch launch) {
    worker.execute(
        () -> {
          try {
            List<Process> pipeline = begin(launch);
            leaders.put(launch.id(), pipeline.getFirst());
            Thread.startVirtualThread(() -> await(launch, pipeline.getFirst(), pipeline.getLast()));
          } catch (IOException | IllegalArgumentException e) {
            ended(launch, new Ending.NotBegun(String.valueOf(e.getMessage())), List.of());
          }
        });
  }

  private static List<Process> begin(Launch launch) throws IOException {
    String program = launch.command().getFirst();
    if (program.equals(LAUNCHER) || launch.place() != null) {
      throw new IOException("it needs koi-guard, which is missing");
    }
    List<String> command = new ArrayList<>(launch.command());
    if (needsShell(Path.of(program))) {
      command.addAll(0, List.of("/bin/sh", "--"));
    }
    command.addFirst("setsid");
    ProcessBuilder script =
        new ProcessBuilder(command)
            .directory(new File(launch.folder()))
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true);
    UserLocale.restore(script.environment());
    DriverFolder.addTo(script.environment());
    script.environment().remove(Companion.NOTIFY_VARIABLE);
    script.environment().putAll(launch.environment());
    return ProcessBuilder.startPipeline(List.of(script, new ProcessBuilder("setsid", "cat")));
  }

  /**
   * Whether it is a script without {@code #!}.
   *
   * @throws IOException with the cause, if it cannot be run
   */
  private static boolean needsShell(Path program) throws IOException {
    if (!program.isAbsolute() || !Files.isRegularFile(program) || !Files.isReadable(program)) {
      return false;
    }
    ScriptHeader header = ScriptHeader.read(program);
    Defect defect = header.defect();
    if (defect != null) {
      throw new IOException(defect.cause() + "; " + defect.remedy());
    }
    return header.needsShell() && Files.isExecutable(program);
  }

  private void await(Launch launch, Process script, Process cat) {
    AtomicReference<byte[]> last = new AtomicReference<>(new byte[0]);
    Thread reader = Thread.ofPlatform().daemon().start(() -> read(launch, cat, last));
    try {
      int code = script.waitFor();
      reader.join(LAST_WORDS);
      byte[] tail = Objects.requireNonNull(last.get());
      ended(launch, ending(code), OutputLines.lastOf(tail, tail.length == TAIL_BYTES));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** By the shell's conventions, which Java and setsid follow: what did not run must confirm nothing. */
  private static Ending ending(int code) {
    if (code == 126 || code == 127) {
      return new Ending.NotBegun("it, or a program that it needs, cannot be executed (" + code + ")");
    }
    return code > 128 && code <= 192 ? new Ending.Signalled(code - 128) : new Ending.Exited(code);
  }

  private void read(Launch launch, Process cat, AtomicReference<byte[]> last) {
    ScriptLog.Output lines = scriptLog.open(launch.label());
    ProgressReader progress =
        new ProgressReader(text -> inbox.accept(new Event.Progressed(launch.id(), text)), System::nanoTime);
    byte[] chunk = new byte[CHUNK_BYTES];
    byte[] tail = new byte[0];
    long reads = 0;
    try (InputStream output = cat.getInputStream()) {
      for (int length = output.read(chunk); length >= 0; length = output.read(chunk)) {
        byte[] bytes = Arrays.copyOf(chunk, length);
        tail = tailOf(tail, bytes);
        last.set(tail);
        lines.add(bytes);
        progress.add(bytes);
        if (++reads > UNPACED_READS) {
          Thread.sleep(READ_PAUSE);
        }
      }
    } catch (IOException e) {
      log.accept(launch.label(), "(its output cannot be read: " + e.getMessage() + ")");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    lines.finish();
  }

  private static byte[] tailOf(byte[] before, byte[] more) {
    int fresh = Math.min(more.length, TAIL_BYTES);
    int kept = Math.min(before.length, TAIL_BYTES - fresh);
    byte[] tail = new byte[kept + fresh];
    System.arraycopy(before, before.length - kept, tail, 0, kept);
    System.arraycopy(more, more.length - fresh, tail, kept, fresh);
    return tail;
  }

  private void ended(Launch launch, Ending ending, List<String> last) {
    inbox.accept(new Event.Ended(launch.id(), new Ending.Report(ending, last)));
  }

  @Override
  public void conceal(GroupName group, Redaction secrets) {
    scriptLog.conceal(group, secrets);
  }

  @Override
  public ServerProcess.State lookAt(long pid, Duration age) {
    return ServerLook.at(pid, age);
  }

  @Override
  public void terminate(long id) {
    worker.execute(
        () -> {
          Process script = leaders.get(id);
          if (script != null && script.isAlive()) {
            LivingProcess.all().stream()
                .filter(p -> p.group() == script.pid() || p.handle().pid() == script.pid())
                .forEach(p -> p.handle().destroy());
          }
        });
  }

  @Override
  public void kill(Set<Long> ids) {
    Set<Long> doomed = new HashSet<>(ids);
    worker.execute(
        () -> {
          for (int i = 0; i < MOST_KILLS && !doomed.isEmpty(); i++) {
            Map<Long, List<ProcessHandle>> left = look();
            doomed.retainAll(left.keySet());
            left.keySet().retainAll(doomed);
            left.values().forEach(members -> members.forEach(ProcessHandle::destroyForcibly));
          }
        });
  }

  @Override
  public void survey(Set<Long> ids, long ticket) {
    Set<Long> alive = new HashSet<>(ids);
    worker.execute(
        () -> {
          alive.retainAll(look().keySet());
          inbox.accept(new Event.Surveyed(ticket, alive));
        });
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    inbox.accept(new Event.Left(ticket, true)); // there are no trees: nobody can say that they are gone
  }

  /** Who is left of each launch; those of which nobody is are forgotten. */
  private Map<Long, List<ProcessHandle>> look() {
    Map<Long, List<ProcessHandle>> left = new HashMap<>();
    List<LivingProcess> all;
    try {
      all = leaders.isEmpty() ? List.of() : LivingProcess.all();
    } catch (RuntimeException e) {
      log.accept("scripts", "who is left of them cannot be seen, so all count as living: " + e.getMessage());
      leaders.forEach((id, script) -> left.put(id, List.of(script.toHandle())));
      return left;
    }
    leaders.forEach((id, script) -> left.put(id, members(script.toHandle(), all)));
    left.values().removeIf(List::isEmpty);
    leaders.keySet().retainAll(left.keySet());
    return left;
  }

  /** A script may not have its session yet; and if a stranger has its number, its session was empty. */
  private static List<ProcessHandle> members(ProcessHandle script, List<LivingProcess> all) {
    List<ProcessHandle> found =
        all.stream()
            .filter(p -> p.session() == script.pid() || p.handle().equals(script))
            .map(LivingProcess::handle)
            .toList();
    return found.stream().anyMatch(p -> p.pid() == script.pid() && !p.equals(script)) ? List.of() : found;
  }
}
