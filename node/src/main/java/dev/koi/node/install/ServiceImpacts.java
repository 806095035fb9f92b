package dev.koi.node.install;

import dev.koi.config.text.ControlCharacters;
import dev.koi.core.drill.ProbeCall;
import dev.koi.core.guard.Leftover;
import dev.koi.core.impact.Impact;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.node.log.Words;
import dev.koi.node.port.ImpactCall;
import dev.koi.node.port.Job;
import dev.koi.services.NestedMounts;
import dev.koi.services.TemplateStamp;
import dev.koi.services.UnitQueries;
import dev.koi.services.definition.ServiceScript;
import dev.koi.services.template.GroupStorage;
import dev.koi.services.template.TemplateCatalog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers an {@link ImpactCall} with the services' scripts and what koi knows of their types. */
record ServiceImpacts(
    ImpactCall call, @Nullable Path guard, ExecutorService threads, Consumer<Throwable> faults) {

  private static final int MAX_OF_SERVICE = 10;
  private static final int MAX_OF_GROUP = 30;
  private static final int MAX_CHARACTERS = 300;

  private static final Map<String, Impact.Kind> LINES =
      Map.of(
          "KOI_LOSES", Impact.Kind.LOSES,
          "KOI_ENDANGERS", Impact.Kind.ENDANGERS,
          "KOI_BUSY", Impact.Kind.INTERRUPTS,
          "KOI_UNKNOWN", Impact.Kind.UNKNOWN);

  /** Asks the services side by side. It blocks. */
  List<Impact> ask() {
    List<CompletableFuture<List<Impact>>> answers =
        call.services().stream()
            .map(each -> CompletableFuture.supplyAsync(() -> ask(each), threads))
            .toList();
    return answers.stream()
        .flatMap(each -> each.join().stream())
        .sorted(Comparator.comparing(Impact::kind))
        .limit(MAX_OF_GROUP)
        .toList();
  }

  private List<Impact> ask(ProbeCall.Service service) {
    List<Impact> impacts = new ArrayList<>();
    try {
      if (call.onMaster() && service.options().type() instanceof ServiceType.Systemd systemd) {
        for (String job : UnitQueries.runningJobs(systemd.unit())) {
          impacts.add(impact(service, Impact.Kind.INTERRUPTS, "the running job " + job));
        }
      }
      if (service.options().impactTimeout().isPositive()) {
        impacts.addAll(script(service));
      } else if (!losesNothing(service)) {
        impacts.add(impact(service, Impact.Kind.UNKNOWN, ""));
      }
    } catch (IOException e) {
      impacts.add(impact(service, Impact.Kind.UNANSWERED, Words.of(e)));
    } catch (RuntimeException e) { // the other services still answer
      faults.accept(e);
      impacts.add(impact(service, Impact.Kind.UNANSWERED, Job.words(e)));
    }
    return impacts;
  }

  private static boolean losesNothing(ProbeCall.Service service) {
    ServiceType type = service.options().type();
    return type instanceof ServiceType.Vip
        || type instanceof ServiceType.Link
        || TemplateStamp.read(Path.of(service.folder()))
            .filter(stamp -> TemplateCatalog.losesNothing(stamp.template()))
            .isPresent();
  }

  private List<Impact> script(ProbeCall.Service service) throws IOException {
    Path folder = Path.of(service.folder());
    if (!ServiceProber.has(service, ServiceOptions.IMPACT)) {
      throw new IOException(
          folder.resolve(ServiceOptions.IMPACT) + " is missing or not executable");
    }
    // The answers of the group's other services must still arrive in time.
    Duration limit =
        Collections.min(
            List.of(
                service.options().impactTimeout(), ImpactQuestion.LONGEST_WAIT.minusSeconds(1)));
    ServiceScript runner = new ServiceScript(guard, service.options());
    UnaryOperator<String> secrets = runner.secrets(folder);
    List<Impact> impacts = new CopyOnWriteArrayList<>();
    ProbeOutput output = new ProbeOutput();
    Consumer<String> lines =
        line -> {
          output.add(line);
          String[] words = line.strip().split(" ", 2);
          Impact.Kind kind = LINES.get(words[0]);
          if (impacts.size() >= MAX_OF_SERVICE) {
            return;
          }
          if (kind != null) {
            impacts.add(impact(service, kind, words.length > 1 ? secrets.apply(words[1]) : "data"));
          } else if (words[0].startsWith("KOI_")) {
            String cause = "its script impact has printed the unknown line " + secrets.apply(line);
            impacts.add(impact(service, Impact.Kind.UNANSWERED, cause));
          }
        };
    ProcessBuilder process =
        runner.process(
            folder, ServiceOptions.IMPACT, variables(service, limit), UnaryOperator.identity());
    ProbeProcess.Failure ending =
        ProbeProcess.run(process.directory(folder.toFile()), limit, false, lines, threads);
    String failure = output.result(ServiceOptions.IMPACT, ending, secrets).failure();
    if (failure != null) {
      impacts.add(impact(service, Impact.Kind.UNANSWERED, failure));
    }
    return impacts;
  }

  private Map<String, String> variables(ProbeCall.Service service, Duration limit) {
    Stream<Leftover> ofServices =
        call.services().stream().flatMap(each -> NestedMounts.of(each.options()).stream());
    return Map.of(
        "KOI_NODE", call.question().node().text(),
        "KOI_GROUP", call.question().group().text(),
        "KOI_SERVICE", service.name().text(),
        "KOI_ACTION", ServiceOptions.IMPACT,
        "KOI_TIMEOUT_MS", Long.toString(limit.toMillis()),
        "KOI_IMPACT", call.question().occasion().word(),
        "KOI_IS_PROMOTED", call.onMaster() ? "1" : "0",
        "KOI_GROUP_MOUNTS", GroupStorage.mountPoints(ofServices, call.declared()));
  }

  private Impact impact(ProbeCall.Service service, Impact.Kind kind, String text) {
    String line = ControlCharacters.replaced(text).replaceFirst("\\.$", "");
    return Impact.of(
        call.question(),
        service.name(),
        kind,
        line.length() <= MAX_CHARACTERS ? line : line.substring(0, MAX_CHARACTERS) + "...");
  }
}
