package dev.koi.cli.request;

import dev.koi.cli.client.AskingAfar;
import dev.koi.cli.client.Daemon;
import dev.koi.cli.client.Pages;
import dev.koi.cli.client.RemoteOptions;
import dev.koi.cli.client.SocketPlace;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.render.Words;
import dev.koi.core.impact.ImpactQuestion;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.time.Duration;

/** Sends requests to the daemon that the options name, and returns any failure as a refusal. */
public final class RequestSender {

  /** Added to the time that the daemon was given, for the way there and back. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  /** For an order without --timeout: the daemon knows the scripts' budget and answers in time. */
  private static final Duration DAEMON_DECIDES = Duration.ofHours(1);

  private final World world;
  private final Options options;
  private boolean saidDetour;

  public RequestSender(World world, Options options) {
    this.world = world;
    this.options = options;
  }

  public Response answer(Request request) {
    return send(request).explained(request);
  }

  /** Sends a request about keys, with the options' --force and --timeout. */
  public Response answer(Command command, KvRequest kv) {
    long timeout = options.timeout == null ? 0 : options.timeout.toMillis();
    return answer(Request.ofStore(command, kv).withOptions(null, options.force, false, timeout));
  }

  /** The pages of the answer to such a request. */
  public Pages pages(Command command, KvRequest kv) {
    return new Pages(page -> answer(command, page), kv);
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
          Refusal.MALFORMED,
          "-p, --secret and --id are for remote requests: name the node with -H");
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
    return new AskingAfar(this::sayDetour, remote(), this::trace);
  }

  /** A command that follows a roll-out asks several times a second. */
  private void sayDetour(String text) {
    if (!saidDetour) {
      world.err().println(text);
    }
    saidDetour = true;
  }

  /** What signs the definition of the cluster that is asked. */
  public DefinitionCipher cipher() throws IOException {
    return (options.host != null
            ? remote()
            : new RemoteOptions(options.files, null, null, null, options.reach))
        .cipher();
  }

  private RemoteOptions remote() {
    String environment = world.environment().getOrDefault("KOI_SECRET", "");
    String secret = options.secret == null && !environment.isEmpty() ? environment : options.secret;
    return new RemoteOptions(options.files, secret, options.cluster, options.port, options.reach);
  }

  private static String afterSilence(Request request) {
    String look = "look at the daemon's log, whether it runs at all";
    return request.command().changesTheCluster() ? look + "; the order may still be done" : look;
  }

  /**
   * How long to wait for the answer. A read is answered at once, so -t and --timeout mean the same
   * for it. For a read of the store the daemon itself waits that long, and then says what is
   * missing.
   */
  private Duration patience(Request request) {
    Duration timeout = options.timeout;
    Command command = request.command();
    if (command == Command.SIMULATE) {
      return options.reach.plusMillis(
          Math.min(request.timeoutMillis(), ImpactQuestion.LONGEST_WAIT.toMillis()));
    }
    if (!command.changesTheCluster()) {
      boolean store = command.isAboutKeys() || command.isAboutMembers();
      Duration reach = timeout == null ? options.reach : store ? timeout.plus(GRACE) : timeout;
      boolean follows = command == Command.EVENTS && request.timeoutMillis() > 0;
      return follows || command == Command.KV_WATCH ? Request.LONGEST_WATCH.plus(reach) : reach;
    }
    if (command == Command.BACKUP_LIST || command == Command.LOGS) {
      return Duration.ofMillis(request.timeoutMillis()).plus(GRACE);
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

  private void trace(String text) {
    if (options.debug) {
      world.err().println(text);
    }
  }
}
