package dev.koi.node.tls;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.problem.Severity;
import dev.koi.core.store.Outcome;
import dev.koi.core.time.Moment;
import dev.koi.core.tls.Authority;
import dev.koi.core.tls.TlsOrder;
import dev.koi.core.tls.TlsReport;
import dev.koi.core.tls.TlsStages;
import dev.koi.core.tls.TlsState;
import dev.koi.node.admin.RequestHandler;
import dev.koi.node.base.Jobs;
import dev.koi.node.consensus.Fate;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Certificates;
import dev.koi.node.port.Job;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.quorum.StoredValue;
import dev.koi.node.status.ClusterView;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: creates the cluster's authority when the first service needs it, takes it through
 * the {@link TlsStages}, and carries out the user's orders. It makes one change at a time.
 */
public final class AuthorityHandler implements RequestHandler {

  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final Duration NOTICE_BEFORE_END = Duration.ofDays(365);
  private static final Duration WARNING_BEFORE_END = Duration.ofDays(30);

  private final ClusterView cluster;
  private final Supplier<@Nullable KeyValueStore> replica;
  private final StoredValue<TlsState> stored;
  private final Ports ports;
  private final Jobs jobs;
  private final Diary diary;

  private @Nullable ServerReports reports;
  private boolean working;
  private boolean writing;
  private @Nullable String failure;
  private Moment retry;

  /** The key file under which the stored keys were last sealed again. */
  private @Nullable String sealedUnder;

  public AuthorityHandler(
      ClusterView cluster,
      Supplier<@Nullable KeyValueStore> replica,
      Ports ports,
      Jobs jobs,
      Diary diary) {
    this.jobs = jobs;
    this.cluster = cluster;
    this.replica = replica;
    this.stored = new StoredValue<>(replica, TlsState.KEY, TlsState.class);
    this.ports = ports;
    this.diary = diary;
    this.retry = cluster.self().began();
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.TLS_REPORT, Command.TLS_ORDER);
  }

  /** Null if this node has no replica of the store, or the cluster no authority. */
  public @Nullable TlsState state() {
    return stored.get();
  }

  /** On the leader, the addresses at which the other nodes reach this one. */
  public List<String> addressesOf(Peer node, Moment now) {
    return reports(now).addressesOf(node);
  }

  /** That of this node's replica of the store; 0 if it has none. */
  public long storedVersion() {
    TlsState state = stored.get();
    return state == null ? 0 : state.version();
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply)
      throws MalformedResponse {
    if (replica.get() == null || ports.files().certificates() == null) {
      reply.with(
          Response.refused(
              Refusal.NO_STORE,
              "an authority needs a store; list the electors in cluster.electors"));
    } else if (cluster.agreed().level() < FeatureLevel.AUTHORITY) {
      reply.with(
          Response.refused(
              Refusal.NOT_ELIGIBLE, "an authority needs `koi upgrade finalize` first"));
    } else if (!leads()) {
      reply.again();
    } else if (request.command() == Command.TLS_REPORT) {
      reported(DefinitionJson.read(TlsReport.class, request.argument()), now, reply);
    } else {
      ordered(DefinitionJson.read(TlsOrder.class, request.argument()), request.by(), now, reply);
    }
  }

  private ServerReports reports(Moment now) {
    reports = reports == null ? new ServerReports(cluster, now) : reports;
    return reports;
  }

  /** Whether this node leads, and has applied all that earlier leaders have written. */
  private boolean leads() {
    KeyValueStore store = replica.get();
    return store != null && store.leads();
  }

  private static @Nullable String whyFailed(Fate<Outcome> fate) {
    return switch (fate) {
      case Fate.Done<Outcome>(Outcome.Done _) -> null;
      case Fate.Done<Outcome>(Outcome.Refused refused) -> refused.what();
      case Fate.Rejected<Outcome>(String why) -> why;
      case Fate.Refused<Outcome> _, Fate.Unsure<Outcome> _, Fate.Busy<Outcome> _ ->
          "the store has not confirmed the write";
    };
  }

  private boolean isBusy() {
    return writing || working;
  }

  private void reported(TlsReport report, Moment now, Reply reply) {
    Peer sender = cluster.heard().named(report.node()).orElse(null);
    if (sender == null) {
      reply.again();
      return;
    }
    reports(now).put(sender, report);
    TlsState state = stored.get();
    if (!isBusy() && !now.isBefore(retry)) {
      TlsState newer = report.newer();
      if (newer != null && newer.version() > storedVersion()) {
        write(newer, "took the later authority of " + sender.card().name(), this::ended);
      } else if (state != null) {
        advance(state, now);
      } else if (report.version() == 0 && !report.servers().isEmpty() && stored.damage() == null) {
        create(
            first -> change(TlsState.of(first), "created the authority", this::ended), this::ended);
      }
    }
    String obstacle = stored.damage() == null ? failure : stored.damage();
    if (state == null && obstacle != null) {
      String leader = cluster.self().settings().name().text();
      reply.with(Response.refused(Refusal.FAILED, "on the leader " + leader + ", " + obstacle));
      return;
    }
    TlsReport.Answer answer =
        new TlsReport.Answer(
            storedVersion(),
            storedVersion() > report.version() ? state : null,
            reports(now).addressesOf(sender));
    reply.with(Response.done(DefinitionJson.pack(TlsReport.Answer.class, answer)));
  }

  private void advance(TlsState state, Moment now) {
    if (!reports(now).areComplete(state, now)) {
      return;
    }
    TlsState next = TlsStages.next(state, reports(now).servers(state, now));
    if (next.equals(state)) {
      return;
    }
    String what =
        !next.current().equals(state.current())
            ? "all servers trust the new authority, which signs from now on"
            : !Objects.equals(next.previous(), state.previous())
                ? "the old authority is no longer trusted"
                : "the certificates of these services are verified: " + next.verified();
    change(next, what, this::ended);
  }

  private void ended(@Nullable String why) {
    if (why != null && !why.equals(failure)) {
      diary.warn("TLS: the authority was not changed: " + why);
    }
    failure = why;
    retry = ports.clock().now().plus(why == null ? Duration.ZERO : RETRY);
  }

  private void ordered(TlsOrder order, @Nullable String by, Moment now, Reply reply) {
    TlsState state = stored.get();
    String refusal = order.refusal(state);
    Consumer<@Nullable String> answer =
        why -> reply.with(why == null ? progress(now) : Response.refused(Refusal.FAILED, why));
    String caller = by == null ? "" : ", by " + by;
    if (order.verb() == TlsOrder.Verb.SHOW) {
      if (state != null && !isBusy() && !now.isBefore(retry)) {
        advance(state, now); // without a running server, no report does that
      }
      answer.accept(null);
    } else if (isBusy()) {
      reply.again();
    } else if (refusal != null) {
      reply.with(Response.refused(Refusal.NOT_ELIGIBLE, refusal));
    } else if (state == null) {
      change(Objects.requireNonNull(order.imported()), "imported an authority" + caller, answer);
    } else {
      switch (order.verb()) {
        case RENEW -> change(state.withRenewal(), "renewing all certificates" + caller, answer);
        case FINISH -> change(state.withApproval(), "finishing the replacement" + caller, answer);
        case CANCEL -> change(state.withNext(null), "cancelled the replacement" + caller, answer);
        case REPLACE -> {
          if (state.next() != null) {
            answer.accept(null);
          } else {
            create(
                next -> change(state.withNext(next), "began a replacement" + caller, answer),
                answer);
          }
        }
        case SHOW, IMPORT -> answer.accept(null);
      }
    }
  }

  private Response progress(Moment now) {
    TlsState state = stored.get();
    TlsOrder.Progress progress =
        state == null
            ? new TlsOrder.Progress(null, true, List.of())
            : new TlsOrder.Progress(
                state, reports(now).areComplete(state, now), reports(now).servers(state, now));
    return Response.done(DefinitionJson.pack(TlsOrder.Progress.class, progress));
  }

  private void create(Consumer<Authority> then, Consumer<@Nullable String> failed) {
    TlsState before = stored.get();
    run(
        Objects.requireNonNull(ports.files().certificates())::createAuthority,
        result -> {
          if (!(result instanceof Certificates.Created(Authority authority))) {
            failed.accept(((Certificates.Failed) result).why());
          } else if (leads() && Objects.equals(before, stored.get())) {
            then.accept(authority);
          } else {
            failed.accept("the leader has changed meanwhile; try again");
          }
        });
  }

  private void change(TlsState next, String what, Consumer<@Nullable String> then) {
    if (next.equals(stored.get())) {
      then.accept(null);
    } else {
      write(next.changedAt(ports.clock().wall().getEpochSecond()), what, then);
    }
  }

  private void write(TlsState next, String what, Consumer<@Nullable String> then) {
    writing = true;
    Objects.requireNonNull(replica.get())
        .writeOwn(
            stored.replacedBy(next),
            fate -> {
              String why = whyFailed(fate);
              writing = false;
              if (why == null) {
                diary.info("TLS: " + what);
              }
              then.accept(why);
            });
  }

  private void run(Consumer<Job<Certificates.Result>> work, Consumer<Certificates.Result> then) {
    working = true;
    jobs.run(
        work,
        (result, now) -> {
          working = false;
          then.accept(result);
        });
  }

  @Override
  public void step(Moment now) {
    if (!leads()) {
      reports = null;
      sealedUnder = null;
      return;
    }
    String keyFile = cluster.self().settings().keys().keyFile();
    if (keyFile != null && !keyFile.equals(sealedUnder) && !isBusy() && !now.isBefore(retry)) {
      sealedUnder = keyFile;
      TlsState state = stored.get();
      Certificates port = ports.files().certificates();
      if (state != null && port != null) {
        reseal(port, state);
      }
    }
  }

  /** A rotated key must not open later backups, and key files keep only some former keys. */
  private void reseal(Certificates port, TlsState state) {
    run(
        job -> port.reseal(job, state),
        result -> {
          if (!(result instanceof Certificates.Resealed(TlsState next))) {
            ended(((Certificates.Failed) result).why());
          } else if (leads() && state.equals(stored.get())) {
            // Without the time: a restored state must not outrank the nodes' later one.
            if (!next.equals(state)) {
              write(
                  next.changedAt(0),
                  "sealed the authority with the new cluster key",
                  this::resealed);
            }
          }
        });
  }

  private void resealed(@Nullable String why) {
    sealedUnder = why == null ? sealedUnder : null;
    ended(why);
  }

  /** What the user has to do about the authority. Only the leader says it. */
  @Override
  public List<Finding> findings() {
    TlsState state = leads() ? stored.get() : null;
    if (state == null) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    Instant end = Instant.ofEpochSecond(state.current().end());
    if (ports.clock().wall().plus(NOTICE_BEFORE_END).isAfter(end)) {
      Finding expiring =
          ProblemKind.AUTHORITY_EXPIRING.of(
              "The cluster's certificate authority is valid only until "
                  + LocalDate.ofInstant(end, ZoneOffset.UTC),
              "run `koi tls replace`");
      boolean soon = ports.clock().wall().plus(WARNING_BEFORE_END).isAfter(end);
      findings.add(soon ? expiring.with(Severity.WARNING) : expiring);
    }
    if (state.isSwitching()) {
      findings.add(
          ProblemKind.AUTHORITY_REPLACING.of(
              "The servers are changing to a new certificate authority",
              "wait; `koi tls replace --finish` shows what it waits for"));
    } else if (state.next() != null) {
      findings.add(
          ProblemKind.AUTHORITY_REPLACING.of(
              "A new certificate authority waits until the clients trust it",
              "give them what `koi tls authority` prints, then run `koi tls replace --finish`"));
    }
    return List.copyOf(findings);
  }
}
