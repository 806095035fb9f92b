package dev.koi.cli.request;

import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks one node after the other for a group's backups, until one can read a repository. */
public record BackupSearch(Function<Request, Response> daemon, @Nullable String group) {

  /** A little more than a node gives its script. */
  private static final Duration PATIENCE = Duration.ofSeconds(65);

  /** With a node's name, only that one is asked. */
  public BackupsView find(@Nullable String only) throws Refused {
    Map<String, List<String>> causes = new LinkedHashMap<>();
    for (String node : only == null ? candidates() : List.of(only)) {
      try {
        return ask(node);
      } catch (Refused e) {
        causes.computeIfAbsent(e.text(), _ -> new ArrayList<>()).add(node);
      }
    }
    throw Refused.because(
        causes.entrySet().stream()
            .map(cause -> "on " + String.join(", ", cause.getValue()) + ": " + cause.getKey())
            .collect(Collectors.joining("\n")));
  }

  /** Silent nodes come last. A daemon without a leader answers with those that it hears. */
  private List<String> candidates() throws Refused {
    Response response = daemon.apply(Request.of(Command.STATUS).summarized());
    StatusView status = response.status();
    if (status == null) {
      throw new Refused(response);
    }
    List<String> runners =
        status.nodes().stream()
            .filter(StatusView.Node::runner)
            .sorted(
                Comparator.comparingLong(
                    node -> Objects.requireNonNullElse(node.heardMillis(), Long.MAX_VALUE)))
            .map(StatusView.Node::name)
            .toList();
    if (runners.isEmpty()) {
      throw Refused.because("no node that runs services is heard");
    }
    return runners;
  }

  private BackupsView ask(String node) throws Refused {
    Request request =
        group == null
            ? Request.about(Command.BACKUP_LIST, node)
            : Request.ofGroup(Command.BACKUP_LIST, group, node);
    Response response = daemon.apply(request.with("", PATIENCE));
    if (response.refusal() != null) {
      throw new Refused(response);
    }
    try {
      BackupsView view = DefinitionJson.read(BackupsView.class, response.message());
      if (view.repositories().stream().noneMatch(BackupsView.Repository::isReadable)) {
        throw Refused.because(
            view.repositories().isEmpty()
                ? "its script names no repository"
                : view.repositories().stream()
                    .map(each -> each.name() + ": " + each.problem())
                    .collect(Collectors.joining("; ")));
      }
      return view;
    } catch (MalformedResponse e) {
      throw Refused.because("its answer cannot be read: " + e.getMessage());
    }
  }
}
