package dev.koi.node.admin;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceType;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Answers {@code koi logs} for this node. The logs are read outside the event loop. */
public final class LogsHandler implements RequestHandler {

  private static final int MAX_AT_ONCE = 3;
  private static final int MAX_REMEMBERED = 8_192;

  private record Installed(GroupName group, ServiceName name, ServiceType type) {}

  private final Self self;
  private final Examiner examiner;
  private final ServiceUpdates current;
  private final JobReplies running;

  /** Removed services stay, because the log of one that was taken back says why it failed. */
  private final LinkedHashMap<Installed, ServiceSpec> seen = new LinkedHashMap<>();

  public LogsHandler(Self self, Examiner examiner, ServiceUpdates current, Jobs jobs) {
    this.self = self;
    this.examiner = examiner;
    this.current = current;
    this.running = new JobReplies(jobs, MAX_AT_ONCE, "too many logs are being read at once");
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

    try {
      LogQuery query = DefinitionJson.read(LogQuery.class, request.argument());
      NodeName node = self.settings().name();
      running.<Response>answer(
          reply,
          job -> examiner.readLogs(job, self.configuration(), node, query, services(query)),
          lines -> lines);
    } catch (MalformedResponse e) {
      reply.with(Response.refused(Refusal.FAILED, String.valueOf(e.getMessage())));
    }
  }

  private List<ServiceSpec> services(LogQuery query) {
    // After a handover, the first scan of a folder is no event.
    current.groups(_ -> true).forEach(group -> found(group, current.services(group)));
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
  public void close() {
    running.close(Outcomes.stopping());
  }
}
