package dev.koi.cli.command;

import dev.koi.cli.client.AskingAfar;
import dev.koi.cli.client.Daemon;
import dev.koi.cli.client.Pages;
import dev.koi.cli.client.RemoteOptions;
import dev.koi.cli.client.SocketPlace;
import dev.koi.cli.render.EventsText;
import dev.koi.cli.render.FailoversText;
import dev.koi.cli.render.FailuresText;
import dev.koi.cli.render.GroupsText;
import dev.koi.cli.render.LocalText;
import dev.koi.cli.render.Look;
import dev.koi.cli.render.MembersText;
import dev.koi.cli.render.PackagesText;
import dev.koi.cli.render.Part;
import dev.koi.cli.render.SimulationText;
import dev.koi.cli.render.StatusText;
import dev.koi.cli.render.TreeText;
import dev.koi.cli.render.UpgradeText;
import dev.koi.cli.render.WhyText;
import dev.koi.cli.render.Words;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.FailuresView;
import dev.koi.wire.api.GroupsView;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.MembersView;
import dev.koi.wire.api.PackagesView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.api.UpgradeView;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/** Asks the daemon and prints what it says. */
public final class Asking {

  /** Beyond the time that the daemon was given, for the way there and back. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /** For an order without --timeout: the daemon knows the scripts' budget and answers in time. */
  private static final Duration DAEMON_DECIDES = Duration.ofHours(1);

  private final World world;
  private final QuickLine line;
  private final Options options;

  public Asking(World world, QuickLine line) {
    this.world = world;
    this.line = line;
    this.options = line.options();
  }

  /** Returns the exit code. */
  public int run() {
    if (options.watch) {
      return Watch.forEver(world, line);
    }
    if (line.command() == Command.EVENTS) {
      EventsText text = new EventsText(treeLook(), ZoneId.systemDefault());
      return new Events(world, options, this, text).run(Watch::pause);
    }
    if (line.command().isAboutKeys()) {
      return new Keys(world, line, this).run();
    }
    String question = question();
    Response refusal = question == null ? null : Consent.refusal(question, options, world);
    return print(refusal == null ? answerWithProgress() : refusal);
  }

  /** Progress is for people: it goes to standard error, and there is none with {@code -o json}. */
  private Response answerWithProgress() {
    Command command = line.command();
    if (!command.changesTheCluster() || options.noWait || options.format == Options.Format.JSON) {
      return answer();
    }
    boolean aboutOneNode = command == Command.RECOVER || command == Command.START || command == Command.STOP;
    try (OrderProgress progress =
        new OrderProgress(command.word(), aboutOneNode ? line.node() : null, world.err())) {
      progress.start(this::quietStatus);
      return answer();
    }
  }

  private Response quietStatus() {
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    String group = options.group;
    Request status =
        group == null ? Request.of(Command.STATUS) : Request.ofGroup(Command.STATUS, group, null);
    return new Asking(world.into(nowhere), line).answer(status.summarized());
  }

  /** Before what cannot be taken back; null: it can be. */
  private @Nullable String question() {
    if (line.command() == Command.MEMBER_REMOVE) {
      return "remove " + line.node() + " from the members that keep the store?";
    }
    return line.command() == Command.CONFIRM_DEAD
        ? "is " + line.node() + " down for certain, and what it ran with it? If not: two masters."
        : null;
  }

  /** Asks, and takes what is wrong with the question for an answer too. */
  Response answer() {
    try {
      Duration timeout = options.timeout == null ? Duration.ZERO : options.timeout;
      boolean switches = line.command().switches();
      return answer(
          new Request(
              Request.VERSION,
              line.command(),
              switches ? options.node : line.node(),
              options.group,
              options.reason,
              options.force,
              options.noWait,
              timeout.toMillis(),
              switches ? onOrOff(line.node()) : null,
              null,
              null,
              null,
              options.duration == null ? 0 : options.duration.toMillis(),
              needsOnlySummary(),
              null,
              options.acceptDataLoss,
              null,
              options.explain));
    } catch (IllegalArgumentException e) {
      return Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  /** The plain status of many groups shows nothing of the services that are well. */
  private boolean needsOnlySummary() {
    return line.command() == Command.STATUS
        && options.format == Options.Format.TEXT
        && !line.tree()
        && line.node() == null;
  }

  private static boolean onOrOff(@Nullable String word) {
    return switch (word) {
      case "on" -> true;
      case "off" -> false;
      case null, default ->
          throw new IllegalArgumentException("maintenance is on or off, not '" + word + "'");
    };
  }

  /** The question about keys, with what the options say. */
  Request about(KvRequest kv) {
    return about(line.command(), kv);
  }

  /** The pages of the answer to this question. */
  Pages pages(KvRequest question) {
    return new Pages(page -> answer(about(page)), question);
  }

  /** The same by another command than the one that was typed. */
  Request about(Command command, KvRequest kv) {
    Duration timeout = options.timeout == null ? Duration.ZERO : options.timeout;
    return new Request(
        Request.VERSION,
        command,
        null,
        null,
        null,
        options.force,
        false,
        timeout.toMillis(),
        null,
        kv,
        null,
        null);
  }

  /** Asks for these events; for those behind a mark until there are some. */
  Response answer(EventsRequest events) {
    long waits = events.after() == null ? 0 : Request.LONGEST_WATCH.toMillis();
    try {
      return answer(
          new Request(
              Request.VERSION,
              Command.EVENTS,
              line.node(),
              options.group,
              null,
              false,
              false,
              waits,
              null,
              null,
              events,
              null));
    } catch (IllegalArgumentException e) {
      return Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  /** Asks this, and takes whatever is in the way for an answer. */
  Response answer(Request request) {
    return send(request).explained(request);
  }

  private Response send(Request request) {
    String host = options.host;
    if (host != null) {
      try {
        return afar().named(host, request, patience(request));
      } catch (IOException e) {
        return Response.refused(Refusal.FAILED, Problems.of(e));
      }
    }
    if (options.port != null || options.secret != null || options.cluster != null) {
      return Response.refused(
          Refusal.MALFORMED, "-p, --secret and --id are for remote requests: name the node with -H");
    }
    SocketPlace place;
    try {
      place = SocketPlace.find(options.files);
    } catch (IOException e) {
      return Response.refused(Refusal.FAILED, String.valueOf(e.getMessage()));
    }
    trace("socket " + place.socket() + " (" + place.source() + ")");
    Daemon daemon = new Daemon(place.socket(), options.reach, this::trace);
    try {
      Response response = daemon.ask(request, patience(request), this::progress);
      if (response.refusal() == Refusal.UNREACHABLE) {
        throw new Daemon.Unreachable(String.valueOf(response.message()), true); // it stops just now
      }
      return response;
    } catch (Daemon.Unreachable e) {
      return withoutDaemon(request, place, e);
    }
  }

  /** The others may know. An order that the daemon here took is not given a second time. */
  private Response withoutDaemon(Request request, SocketPlace place, Daemon.Unreachable why) {
    String here =
        "no koinode answers on %s (%s): %s"
            .formatted(place.socket(), place.source(), why.getMessage());
    boolean taken = why.wasAsked() && !request.mayBeRepeated();
    if (!taken && !request.isAboutTheAskedNode()) {
      try {
        Response other = afar().others(place.files(), request, patience(request), here);
        if (other != null) {
          return other;
        }
      } catch (IOException e) {
        here += "\nthe other nodes were not asked: " + Problems.of(e);
      }
    }
    String next = why.wasAsked() ? afterSilence(request) : place.nextStep();
    return Response.refused(Refusal.UNREACHABLE, here + "\nnext: " + next);
  }

  private AskingAfar afar() {
    String environment = world.environment().getOrDefault("KOI_SECRET", "");
    String secret = options.secret == null && !environment.isEmpty() ? environment : options.secret;
    var remote = new RemoteOptions(options.files, secret, options.cluster, options.port, options.reach);
    return new AskingAfar(world.err(), remote, this::trace);
  }

  private static String afterSilence(Request request) {
    String look = "look at the daemon's log, whether it runs at all";
    return request.command().changesTheCluster() ? look + "; the order may still be done" : look;
  }

  /**
   * A question is answered at once; -t and --timeout mean the same for it. Only of the store the daemon
   * itself waits so long for an answer, and says then what is missing.
   */
  private Duration patience(Request request) {
    Duration timeout = options.timeout;
    Command command = request.command();
    if (!command.changesTheCluster()) {
      boolean store = command.isAboutKeys() || command.isAboutMembers();
      Duration reach = timeout == null ? options.reach : store ? timeout.plus(GRACE) : timeout;
      boolean follows = command == Command.EVENTS && request.timeoutMillis() > 0;
      return follows || command == Command.KV_WATCH ? Request.LONGEST_WATCH.plus(reach) : reach;
    }
    if (options.noWait) {
      return options.reach;
    }
    return timeout == null ? DAEMON_DECIDES : timeout.plus(GRACE);
  }

  private void progress(Response response) {
    if (options.format == Options.Format.JSON) {
      world.out().println(ApiJson.write(response));
    } else if (response.message() != null) {
      world.out().println(Words.lines(response.message()));
    }
  }

  /** Prints an answer and returns the exit code. */
  int print(Response response) {
    StatusView status = response.status();
    LocalView local = response.local();
    FailuresView failures = response.failures();
    MembersView members = response.members();
    if (status != null) {
      return print(status, response);
    }
    GroupsView groups = response.groups();
    PackagesView packages = response.packages();
    UpgradeView upgrade = response.upgrade();
    if (options.format == Options.Format.JSON) {
      world.out().println(json(response));
    } else if (groups != null) {
      boolean one = line.command() == Command.GROUP_SHOW;
      world.out().print(one ? GroupsText.show(groups, look()) : GroupsText.list(groups, look()));
    } else if (packages != null && line.command() == Command.PACKAGE_CHECK) {
      world.out().print(PackagesText.check(packages, look()));
    } else if (packages != null) {
      world.out().print(PackagesText.status(packages, options.group != null, look()));
    } else if (response.failovers() != null) {
      boolean detailed = options.explain != null;
      world.out().print(FailoversText.render(response.failovers(), detailed, ZoneId.systemDefault(), look()));
    } else if (response.why() != null) {
      world.out().print(WhyText.render(response.why(), look()));
    } else if (response.simulate() != null) {
      world.out().print(SimulationText.render(response.simulate(), look()));
    } else if (upgrade != null) {
      world.out().print(UpgradeText.render(upgrade, look()));
    } else if (local != null) {
      world.out().print(LocalText.render(local, look()));
    } else if (failures != null) {
      world.out().print(FailuresText.render(failures, look()));
    } else if (members != null) {
      world.out().print(MembersText.render(members, look()));
    } else {
      say(response);
    }
    return response.code();
  }

  private static String json(Response response) {
    if (response.local() != null) {
      return ApiJson.write(response.local());
    }
    if (response.groups() != null) {
      return ApiJson.write(response.groups());
    }
    if (response.packages() != null) {
      return ApiJson.write(response.packages());
    }
    if (response.failovers() != null) {
      return ApiJson.write(response.failovers());
    }
    if (response.why() != null) {
      return ApiJson.write(response.why());
    }
    if (response.simulate() != null) {
      return ApiJson.write(response.simulate());
    }
    if (response.upgrade() != null) {
      return ApiJson.write(response.upgrade());
    }
    if (response.members() != null) {
      return ApiJson.write(response.members());
    }
    return response.failures() == null
        ? ApiJson.write(response)
        : ApiJson.write(response.failures());
  }

  private int print(StatusView whole, Response response) {
    StatusView view = whole;
    String node = line.node();
    if (node != null) {
      StatusView part = Part.of(whole, node);
      if (part == null) {
        return print(Response.refused(Refusal.UNKNOWN_NODE, Part.unknown(whole, node)));
      }
      view = part;
    }
    if (options.format == Options.Format.JSON) {
      world.out().println(ApiJson.write(view));
    } else if (line.tree()) {
      world.out().print(TreeText.render(view, treeLook()));
    } else {
      world.out().print(StatusText.render(view, look()));
    }
    return line.tree() ? ExitCode.DONE : response.code();
  }

  private void say(Response response) {
    @Nullable String message = response.message();
    String text = Words.lines(message == null ? "exit code " + response.code() : message);
    if (response.code() == ExitCode.DONE) {
      world.out().println(text);
    } else {
      String verb = line.tree() ? "tree" : line.command().word();
      world.err().println("koi " + verb + ": " + text);
    }
  }

  private Look look() {
    Boolean wish = options.colour;
    boolean colour = wish == null ? world.likesColour() : wish;
    return new Look(Instant.now(), world.width(), colour, options.format == Options.Format.WIDE);
  }

  /** The original's users read the tree with programs: only a terminal cuts its names. */
  private Look treeLook() {
    return world.terminal() ? look() : look().unlimited();
  }

  private void trace(String text) {
    if (options.debug) {
      world.err().println(text);
    }
  }
}
