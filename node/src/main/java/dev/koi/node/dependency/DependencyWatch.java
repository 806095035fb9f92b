package dev.koi.node.dependency;

import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.core.service.Dependencies;
import dev.koi.core.service.Dependency;
import dev.koi.core.service.DependencyObstacle;
import dev.koi.core.service.DependencyObstacle.Cause;
import dev.koi.core.service.DependencyState;
import dev.koi.core.service.ServicePlace;
import dev.koi.core.time.Moment;
import dev.koi.wire.api.UsableAnswer;
import dev.koi.wire.api.UsableQuestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the leader's answers about one service's dependencies into what its runner needs. */
final class DependencyWatch {

  /** A server that presents the user's own certificate never gets one that koi can vouch for. */
  private static final Duration CERTIFICATE_WAIT = Duration.ofSeconds(20);

  private final Dependencies needs;
  private DependencyState state;
  private List<Long> epochs = List.of();
  private @Nullable Moment firstUsable;
  private @Nullable String url;
  private @Nullable String authorityFile;

  DependencyWatch(Dependencies needs, Moment now) {
    this.needs = needs;
    this.state = new DependencyState(needs, obstacle(Cause.UNKNOWN), now);
  }

  DependencyState state() {
    return state;
  }

  /** Whether its connection string should verify the server, and cannot. */
  boolean lacksAuthority() {
    DatabaseLogin login = needs.login();
    return url != null
        && authorityFile == null
        && login != null
        && login.tls() == DatabaseLogin.Tls.ISSUED;
  }

  UsableQuestion question() {
    DatabaseLogin login = needs.login();
    return new UsableQuestion(
        needs.after().stream().map(Dependency::toString).toList(),
        login == null ? null : login.place().toString());
  }

  /**
   * Takes an answer.
   *
   * @param answer null if none has come in time
   * @param file where its authority is written; null if nowhere
   */
  void answered(@Nullable UsableAnswer answer, @Nullable String file, Moment now) {
    DependencyObstacle next = answer == null ? obstacle(Cause.UNKNOWN) : judge(answer, file, now);
    boolean sameMasters = answer == null || answer.epochs().equals(epochs);
    if (!Objects.equals(next, state.obstacle()) || (next == null && !sameMasters)) {
      state = new DependencyState(needs, next, now);
    }
    epochs = answer == null ? epochs : answer.epochs();
  }

  private @Nullable DependencyObstacle judge(
      UsableAnswer answer, @Nullable String file, Moment now) {
    if (answer.unusable() != null) {
      Cause cause =
          Stream.of(Cause.values())
              .filter(each -> each.name().equals(answer.cause()))
              .findFirst()
              .orElse(Cause.UNKNOWN);
      return new DependencyObstacle(ServicePlace.parse(answer.unusable()), cause);
    }
    DatabaseLogin login = needs.login();
    if (login == null) {
      return null;
    }
    firstUsable = firstUsable == null ? now : firstUsable;
    boolean issued = login.tls() == DatabaseLogin.Tls.ISSUED;
    if (issued && answer.authority() == null && now.isBefore(firstUsable.plus(CERTIFICATE_WAIT))) {
      return new DependencyObstacle(login.place(), Cause.CERTIFICATE);
    }
    if (issued && answer.authority() != null && file == null) {
      return new DependencyObstacle(login.place(), Cause.AUTHORITY_FILE);
    }
    authorityFile = issued && answer.authority() != null ? file : null;
    url = ConnectionString.of(login, answer.nodes(), authorityFile);
    return null;
  }

  /**
   * Begins a list of hosts with this node, because a client waits for each host that is down.
   *
   * @param own this node's index in the list; negative if it has none
   */
  static List<String> ownFirst(List<String> hosts, int own) {
    List<String> rotated = new ArrayList<>(hosts);
    Collections.rotate(rotated, -Math.max(0, own));
    return rotated;
  }

  private DependencyObstacle obstacle(Cause cause) {
    return new DependencyObstacle(needs.after().getFirst().place(), cause);
  }

  /** For the service's start, promote and status. */
  Map<String, String> variables() {
    Map<String, String> variables = new TreeMap<>();
    if (url != null) {
      variables.put("DATABASE_URL", url);
    }
    if (authorityFile != null) {
      variables.put("DATABASE_CA_FILE", authorityFile);
    }
    if (state.obstacle() != null) {
      variables.put("KOI_WAITS_FOR", state.obstacle().place().toString());
    }
    return variables;
  }
}
