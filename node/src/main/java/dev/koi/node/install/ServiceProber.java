package dev.koi.node.install;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.impact.Impact;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.Probing;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Event;
import dev.koi.node.port.ImpactCall;
import dev.koi.node.port.Job;
import dev.koi.node.port.Prober;
import dev.koi.node.real.ImmediateExit;
import dev.koi.services.AddressChecks;
import dev.koi.services.ServiceUser;
import dev.koi.services.TemplateStamp;
import dev.koi.services.definition.ServiceScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out a {@link ProbeCall} with the services' built-in probes and scripts. */
public final class ServiceProber implements Prober, AutoCloseable {

  static final String COPY = "copy";
  private static final Duration STEP_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration RESTORE_TIMEOUT = Duration.ofHours(24);
  private static final Duration DISCARD_RETRY = Duration.ofMinutes(1);
  private static final int KILLED = 137;
  private static final int NOT_READY = 93;
  private static final Set<Integer> COULD_NOT_RUN = Set.of(126, 127);

  private static final ProbeCall.Result NOTHING =
      new ProbeCall.Result(null, false, false, null, null);

  private final Supplier<NodeName> node;
  private final @Nullable Path guard;
  private final AddressChecks addresses;

  /** The folders for the epoch and for the guards' commands (SAFETY R1, R3). */
  private final Supplier<Stream<Path>> promotionWrites;

  private final Consumer<Event> inbox;
  private final Consumer<String> log;

  /** What each script has last quoted of a server. */
  private final Map<Path, String> logged = new ConcurrentHashMap<>();

  /** Also the lock that keeps a late discard away from the next restore. */
  private final UnfinishedRestores unfinished;

  private final ExecutorService threads =
      Executors.newCachedThreadPool(new BackgroundThreads("koi-probe"));
  private final Map<Long, Future<?>> running = new ConcurrentHashMap<>();

  /** For calls that prepare no move. */
  public ServiceProber(Supplier<NodeName> node, Path stateDir, Consumer<Event> inbox) {
    this(node, stateDir, () -> stateDir, inbox, _ -> {});
  }

  public ServiceProber(
      Supplier<NodeName> node,
      Path stateDir,
      Supplier<Path> runDir,
      Consumer<Event> inbox,
      Consumer<String> log) {
    this.log = log;
    this.promotionWrites = () -> Stream.of(stateDir, runDir.get());
    this.unfinished = new UnfinishedRestores(stateDir);
    this.node = node;
    this.guard = ServiceUser.named(null).guard();
    this.addresses = new AddressChecks(guard);
    this.inbox = inbox;
  }

  @Override
  public void run(Job<ProbeCall.Result> job, ProbeCall call) {
    Runnable work =
        () -> {
          Event ended = job.run(() -> perform(call), ProbeCall.Result::failed);
          running.remove(job.ticket());
          inbox.accept(ended);
        };
    FutureTask<?> task = new FutureTask<>(work, job);
    running.put(job.ticket(), task);
    threads.execute(task);
  }

  @Override
  public void assess(Job<List<Impact>> job, ImpactCall call) {
    AtomicReference<@Nullable Throwable> fault = new AtomicReference<>();
    ServiceImpacts impacts = new ServiceImpacts(call, guard, threads, fault::set);
    threads.execute(
        () -> inbox.accept(new Event.JobEnded(job.ticket(), impacts.ask(), fault.get())));
  }

  @Override
  public void cancel(long ticket) {
    Future<?> task = running.remove(ticket);
    if (task != null) {
      task.cancel(true);
    }
  }

  @Override
  public void crash() {
    new ImmediateExit().exit(KILLED);
  }

  /** Removes in the background the copies of the drills that the last daemon could not finish. */
  public void discardLeftovers(Consumer<String> warnings) {
    threads.execute(() -> {
      try {
        // The script of a daemon that was killed may still be at work.
        for (Consumer<String> log = warnings; !tryDiscardLeftovers(log); log = _ -> {}) {
          Thread.sleep(DISCARD_RETRY);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } catch (IOException e) {
        warnings.accept("Cannot look for the copies of unfinished drills: " + Words.of(e));
      }
    });
  }

  /** Returns whether none is left. It blocks. */
  boolean tryDiscardLeftovers(Consumer<String> warnings) throws IOException {
    synchronized (unfinished) {
      for (Path file : unfinished.files()) {
        String why;
        try {
          ProbeCall call = UnfinishedRestores.read(file);
          why = discard(call, call.services().getFirst(), file);
        } catch (IOException e) {
          why = Words.of(e);
        } catch (RuntimeException e) { // a wrong service.conf, or the daemon stops
          why = e.toString();
        }
        if (why != null) {
          warnings.accept(
              "The copy of an unfinished drill may be left, and koi tries every minute to remove it (%s): %s"
                  .formatted(file, why));
        }
      }
      return unfinished.files().isEmpty();
    }
  }

  /** Asks the services in turn, until one fails. It blocks. */
  ProbeCall.Result perform(ProbeCall call) {
    if (call.step().checksSuccessor()) {
      Optional<Path> refused =
          promotionWrites
              .get()
              .filter(each -> Files.exists(each) && !Files.isWritable(each))
              .findFirst();
      if (refused.isPresent()) {
        return ProbeCall.Result.failed("its daemon cannot write to " + refused.get());
      }
    }
    ProbeCall.Result all = NOTHING;
    for (ProbeCall.Service service : call.services()) {
      ProbeCall.Result one;
      try {
        one = perform(call, service);
      } catch (IOException e) {
        one = ProbeCall.Result.failed(Words.of(e)).withUnchecked(true);
      }
      all =
          new ProbeCall.Result(
                  one.failure() == null ? null : service.name() + ": " + one.failure(),
                  all.probed() || one.probed(),
                  all.written() || one.written(),
                  Stream.of(all, one)
                      .flatMap(each -> Stream.ofNullable(each.found()))
                      .min(Long::compare)
                      .orElse(null),
                  one.newestCommit() == null ? all.newestCommit() : one.newestCommit(),
                  Stream.concat(
                          all.awaited().stream(),
                          one.awaited().stream()
                              .map(what ->
                                  call.step().prepares() ? service.name() + ": " + what : what))
                      .toList())
              .of(service.name())
              .withUnchecked(one.unchecked())
              .withUnprobed(
                  one.unprobed() == null ? all.unprobed() : service.name() + ": " + one.unprobed());
      // A later service must not pause its clients while an earlier one is not ready.
      if (all.failure() != null
          || (call.step() == ProbeCall.Step.MASTER && !all.awaited().isEmpty())) {
        break;
      }
    }
    return all;
  }

  private ProbeCall.Result perform(ProbeCall call, ProbeCall.Service service) throws IOException {
    ProbeCall.Step step = call.step();
    if (step.prepares()) {
      return prepare(call, service);
    }
    Probing probing = service.options().probing();
    boolean replicated = service.options().replication() != null;
    if (step == ProbeCall.Step.CHECK || step == ProbeCall.Step.VERIFY) {
      return replicated && has(service, COPY) ? restore(call, service) : NOTHING;
    }
    if (step == ProbeCall.Step.POOLER) {
      Map<String, String> variables =
          Map.of(
              "KOI_PROBE", step.word(),
              "KOI_PROBE_ADDRESS", call.address(),
              "KOI_PROBE_PORT", Long.toString(call.number()));
      return script(call, service, Probing.SCRIPT, variables, probing.timeout());
    }
    boolean routine = step == ProbeCall.Step.ROUTINE_REACH;
    if (routine && !isOfTemplate(Path.of(service.folder()), Probing.SCRIPT)) {
      return NOTHING.withUnprobed("its own probe tries a standby only in a drill");
    }
    boolean connects =
        step == ProbeCall.Step.USE || routine || (step == ProbeCall.Step.REACH && replicated);
    Integer port = routine ? null : probing.port();
    // Only the script knows what a failover would lose.
    if (port != null && !(step.asksConsent() && has(service, Probing.SCRIPT))) {
      String path = step == ProbeCall.Step.USE ? probing.path() : null;
      String failure =
          connects ? PortProbe.failure(call.address(), port, path, probing.timeout()) : null;
      return new ProbeCall.Result(failure, true, false, null, null);
    }
    if (!has(service, Probing.SCRIPT) || (step == ProbeCall.Step.REACH && !replicated)) {
      return NOTHING;
    }
    Map<String, String> variables = new HashMap<>();
    variables.put("KOI_PROBE", step.word());
    variables.put("KOI_PROBE_ADDRESS", call.address());
    variables.put("KOI_PROBE_SERIES", call.series());
    variables.put("KOI_PROBE_NUMBER", Long.toString(call.number()));
    variables.put(step.asksConsent() ? "KOI_DRILL_FAULT" : "KOI_PROBE_NODE", call.subject());
    putIfSet(variables, "KOI_DRILL_RETURN", step == ProbeCall.Step.ALLOW_RETURN ? "1" : null);
    return script(
        call, service, Probing.SCRIPT, variables, connects ? probing.timeout() : STEP_TIMEOUT);
  }

  private ProbeCall.Result prepare(ProbeCall call, ProbeCall.Service service) throws IOException {
    if (call.step().checksSuccessor() && service.options().type() instanceof ServiceType.Vip vip) {
      addresses.requireTakeover(vip, service.options().environment(), call.address());
      if (service.options().prepareTimeout().isZero()) {
        return NOTHING;
      }
    }
    if (!has(service, ServiceOptions.PREPARE)) {
      return ProbeCall.Result.failed(
          Path.of(service.folder(), ServiceOptions.PREPARE) + " is missing or not executable");
    }
    boolean routine = call.step() == ProbeCall.Step.ROUTINE;
    if (routine && !isOfTemplate(Path.of(service.folder()), ServiceOptions.PREPARE)) {
      return NOTHING.withUnprobed("its own script prepare runs only before a planned move");
    }
    Map<String, String> variables =
        Map.of(
            "KOI_ROUTINE",
            routine ? "1" : "",
            "KOI_PREPARE",
            call.step().word(),
            "KOI_EPOCH",
            new Epoch(call.number()).toString(),
            "KOI_MASTER",
            call.subject(),
            "KOI_MASTER_ADDRESS",
            call.address());
    return script(
        call, service, ServiceOptions.PREPARE, variables, service.options().prepareTimeout());
  }

  private static boolean isOfTemplate(Path folder, String script) throws IOException {
    TemplateStamp stamp = TemplateStamp.read(folder).orElse(null);
    return stamp != null && stamp.matches(folder, script);
  }

  /** Everyone reads a failure's last line, so what a server has said goes only to the log. */
  private void logOnce(ProbeCall.Service service, String script, String quoted) {
    if (!quoted.equals(logged.put(Path.of(service.folder(), script), quoted))) {
      log.accept(
          "The server of %s has answered its script %s with: %s"
              .formatted(service.name(), script, quoted));
    }
  }

  private ProbeCall.Result restore(ProbeCall call, ProbeCall.Service service) throws IOException {
    if (call.step() == ProbeCall.Step.CHECK) {
      return copy(call, service, "check", STEP_TIMEOUT);
    }
    synchronized (unfinished) {
      Path file = unfinished.add(call.group(), service);
      ProbeCall.Result result = copy(call, service, "verify", restoreTimeout(service));
      if (result.failure() == null) {
        Files.deleteIfExists(file);
        return result;
      }
      String left = discard(call, service, file);
      return left == null
          ? result
          : ProbeCall.Result.failed(result.failure() + "; its copy may be left: " + left);
    }
  }

  /** Returns why it has failed; null if the copy and its file are gone. */
  private @Nullable String discard(ProbeCall call, ProbeCall.Service service, Path file)
      throws IOException {
    String failure = copy(call, service, "discard", restoreTimeout(service)).failure();
    if (failure == null) {
      Files.deleteIfExists(file);
    }
    return failure;
  }

  private static Duration restoreTimeout(ProbeCall.Service service) {
    return service.options().timeout("restore", RESTORE_TIMEOUT);
  }

  private ProbeCall.Result copy(
      ProbeCall call, ProbeCall.Service service, String step, Duration limit) throws IOException {
    Probing.Drills drills = service.options().probing().drills();
    Map<String, String> variables = new HashMap<>();
    variables.put("KOI_COPY", step);
    variables.put("KOI_RESTORE_TO", "latest");
    variables.put("KOI_RESTORE_ID", call.series());
    putIfSet(variables, "KOI_COPY_FOLDER", drills.folder());
    putIfSet(variables, "KOI_DRILL_QUERY", drills.query());
    putIfSet(variables, "KOI_DRILL_DATABASE", drills.database());
    return script(call, service, COPY, variables, limit);
  }

  private static void putIfSet(Map<String, String> variables, String name, @Nullable String value) {
    if (value != null) {
      variables.put(name, value);
    }
  }

  static boolean has(ProbeCall.Service service, String script) {
    Path file = Path.of(service.folder(), script);
    return Files.isExecutable(file) && Files.isRegularFile(file);
  }

  private ProbeCall.Result script(
      ProbeCall call,
      ProbeCall.Service service,
      String script,
      Map<String, String> own,
      Duration limit)
      throws IOException {
    Map<String, String> variables = new HashMap<>(own);
    variables.put("KOI_NODE", node.get().text());
    variables.put("KOI_GROUP", call.group().text());
    variables.put("KOI_SERVICE", service.name().text());
    variables.put("KOI_ACTION", script);
    variables.put("KOI_TIMEOUT_MS", Long.toString(limit.toMillis()));
    ServiceScript runner = new ServiceScript(guard, service.options());
    Path folder = Path.of(service.folder());
    ProbeOutput output = new ProbeOutput();
    ProbeProcess.Failure ending =
        ProbeProcess.run(
            runner
                .process(folder, script, variables, UnaryOperator.identity())
                .directory(folder.toFile()),
            limit,
            script.equals(COPY),
            output::add,
            threads);
    boolean quotes = ending != null || output.hasText();
    ProbeCall.Result result =
        output.result(script, ending, quotes ? runner.secrets(folder) : UnaryOperator.identity());
    if (ending == null) {
      return result;
    }
    String line = Objects.requireNonNull(result.failure());
    output.quoted().map(runner.secrets(folder)).ifPresent(text -> logOnce(service, script, text));
    if (call.step().prepares() && Objects.equals(ending.code(), NOT_READY)) {
      return ProbeCall.Result.waiting(line);
    }
    return result.withUnchecked(ending.code() != null && COULD_NOT_RUN.contains(ending.code()));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
