package dev.koi.node.admin;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.port.Event;
import dev.koi.node.port.Examiner;
import dev.koi.node.runner.ServiceUpdates;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Answers {@code koi logs} for this node. The logs are read outside the event loop. */
public final class LogsHandler implements RequestHandler {
  private static final Duration POLL = Duration.ofMillis(25);
  private static final int MAX_AT_ONCE = 3;
  private static final int MAX_REMEMBERED = 8_192;

  private record Reading(Future<Response> task, Reply reply) {}

  private record Installed(GroupName group, ServiceName name, ServiceType type) {}

  private final BiFunction<LogQuery, List<ServiceSpec>, Future<Response>> reader;
  private final Supplier<Map<GroupName, List<ServiceSpec>>> current;
  private final List<Reading> running = new ArrayList<>();

  /** Removed services stay, because the log of one that was taken back says why it failed. */
  private final LinkedHashMap<Installed, ServiceSpec> seen = new LinkedHashMap<>();

  public LogsHandler(Self self, Examiner examiner, ServiceUpdates current) {
    this(
        (query, services) ->
            examiner.readLogs(self.configuration(), self.settings().name(), query, services),
        () ->
            current.groups(_ -> true).stream()
                .collect(Collectors.toMap(group -> group, current::services)));
  }

  LogsHandler(
      BiFunction<LogQuery, List<ServiceSpec>, Future<Response>> reader,
      Supplier<Map<GroupName, List<ServiceSpec>>> current) {
    this.reader = reader;
    this.current = current;
  }

  @Override
  public boolean scanned(Event.Look scan, Moment now) {
    if (scan instanceof Event.Found found) {
      found(found.group(), found.services());
    }
    return false;
  }

  private void found(GroupName group, List<ServiceSpec> services) {
    services.forEach(
        each -> seen.putLast(new Installed(group, each.name(), each.options().type()), each));
    while (seen.size() > MAX_REMEMBERED) {
      seen.pollFirstEntry();
    }
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.LOGS);
  }

  @Override
  public boolean onlyReads(Command command) {
    return true;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    if (running.size() >= MAX_AT_ONCE) {
      reply.with(Response.refused(Refusal.OVERLOADED, "too many logs are being read at once"));
      return;
    }
    try {
      LogQuery query = DefinitionJson.read(LogQuery.class, request.argument());
      running.add(new Reading(reader.apply(query, services(query)), reply));
    } catch (MalformedResponse e) {
      reply.with(Response.refused(Refusal.FAILED, String.valueOf(e.getMessage())));
    }
  }

  private List<ServiceSpec> services(LogQuery query) {
    // After a handover, the first scan of a folder is no event.
    current.get().forEach(this::found);
    return seen.entrySet().stream()
        .filter(each -> query.group() == null || each.getKey().group().text().equals(query.group()))
        .map(Map.Entry::getValue)
        .filter(each -> query.service() == null || each.name().text().equals(query.service()))
        .toList();
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  @Override
  public void step(Moment now) {
    for (Reading each : List.copyOf(running)) {
      Future<Response> task = each.task();
      if (task.isDone()) {
        running.remove(each);
        each.reply()
            .with(
                task.state() == Future.State.SUCCESS
                    ? task.resultNow()
                    : Response.refused(Refusal.FAILED, "reading failed: " + task.exceptionNow()));
      }
    }
  }

  @Override
  public Moment nextWake(Moment now, Moment atLatest) {
    return running.isEmpty() ? atLatest : atLatest.min(now.plus(POLL));
  }

  @Override
  public void close() {
    running.forEach(each -> each.reply().with(Outcomes.stopping()));
    running.clear();
  }
}
