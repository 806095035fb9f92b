package dev.koi.node.real;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.ServerProcess;
import dev.koi.core.runner.Session;
import dev.koi.node.port.Event;
import dev.koi.node.port.Scripts;
import dev.koi.services.definition.Redaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Offers each periodic check a channel, and asks there in place of the script while that is open.
 * docs/internals/templates.md has the contract. Whatever goes wrong with a channel, the script
 * runs.
 */
public final class ChannelScripts implements Scripts, AutoCloseable {
  private static final int LIFETIME_TICKS = 60;
  private static final int SILENT_TICKS = 5;
  private static final int SIGKILL = 9;
  private static final int SIGTERM = 15;

  private record Check(String folder, String action) {}

  /** What one run of a script was offered. */
  private static final class Offer {
    final Launch script;
    final String key;
    ChannelSocket.@Nullable Connection connection;
    int ticks;

    Offer(Launch script, String key) {
      this.script = script;
      this.key = key;
    }
  }

  /** A call that has no answer yet. */
  private static final class Call {
    final Launch launch;
    final Offer offer;
    int silentTicks;

    /** What has been printed so far, if the call ends without its answer. */
    Function<Ending, Ending.Report> unanswered = ending -> new Ending.Report(ending, List.of());

    Call(Launch launch, Offer offer) {
      this.launch = launch;
      this.offer = offer;
    }
  }

  private final RealScripts scripts;
  private final Path runDir;
  private final Consumer<Event> inbox;
  private final BiConsumer<String, String> log;
  private final RealEntropy entropy = new RealEntropy();
  private final Map<Check, Offer> offers = new HashMap<>();
  private final Map<Long, Call> calls = new HashMap<>();
  private final DiskStallWatch stalls;
  private @Nullable ChannelSocket socket;
  private boolean unavailable;

  /** The socket is made at the first check, so a successor that fails leaves the earlier one. */
  public ChannelScripts(
      RealScripts scripts, Path runDir, Consumer<Event> inbox, BiConsumer<String, String> log) {
    this.scripts = scripts;
    this.runDir = runDir;
    this.inbox = inbox;
    this.log = log;
    stalls = new DiskStallWatch(inbox);
  }

  @Override
  public synchronized void launch(Launch launch) {
    if (!ChannelRules.isPeriodicCheck(launch)) {
      changed(launch.folder());
      scripts.launch(launch);
    } else if (!ask(launch)) {
      scripts.launch(listens() ? offered(launch) : launch);
    }
    if (ChannelRules.action(launch).equals("status") && !launch.reserved() && !unavailable) {
      stalls.add(launch);
    }
  }

  @Override
  public synchronized void changed(String folder) {
    withdraw(offers.remove(new Check(folder, "status")));
    withdraw(offers.remove(new Check(folder, "position")));
  }

  private static Check check(Launch launch) {
    return new Check(launch.folder(), ChannelRules.action(launch));
  }

  private boolean isBusy(Offer offer) {
    return calls.values().stream().anyMatch(call -> call.offer.key.equals(offer.key));
  }

  /** A call that is under way still gets its answer. */
  private void withdraw(@Nullable Offer offer) {
    if (offer != null && offer.connection != null && !isBusy(offer)) {
      offer.connection.close();
    }
  }

  private Launch offered(Launch l) {
    byte[] random = new byte[ChannelSocket.KEY_CHARACTERS / 2];
    entropy.fill(random);
    Offer offer = new Offer(l, HexFormat.of().formatHex(random));
    withdraw(offers.put(check(l), offer));
    Map<String, String> environment = new HashMap<>(l.environment());
    environment.put("KOI_CHANNEL", ChannelSocket.beside(runDir).toString());
    environment.put("KOI_CHANNEL_KEY", offer.key);
    return new Launch(l.id(), l.command(), l.folder(), environment, l.label(), l.place());
  }

  /** Whether a channel has taken the call. */
  private boolean ask(Launch launch) {
    Offer offer = offers.get(check(launch));
    ChannelSocket.Connection connection = offer == null ? null : offer.connection;
    if (offer == null
        || connection == null
        || isBusy(offer)
        || !ChannelRules.repeats(offer.script, launch)) {
      return false;
    }
    Call call = new Call(launch, offer);
    boolean sent = connection.ask(ChannelRules.call(launch), reader(call));
    if (sent) {
      calls.put(launch.id(), call);
    }
    return sent;
  }

  /** It parses and logs outside the lock, which the loop takes too. */
  private Consumer<byte[]> reader(Call call) {
    ScriptLog.Output lines = scripts.output(call.launch.label());
    ChannelAnswer answer = new ChannelAnswer(lines::add);
    call.unanswered = answer::report;
    return bytes -> {
      if (bytes.length == 0) {
        runScriptInstead(call);
      } else if (hears(call)) {
        OptionalInt code = answer.add(bytes);
        if (code.isPresent()) {
          lines.finish();
          Ending.Report report = answer.report(new Ending.Exited(code.getAsInt()));
          end(call, report, ChannelRules.isHealthy(code.getAsInt()));
        }
      }
    };
  }

  private synchronized boolean hears(Call call) {
    call.silentTicks = 0;
    return calls.containsKey(call.launch.id());
  }

  /** False if the call has ended already: a late answer is no answer. */
  private boolean finish(Call call, boolean keepsChannel) {
    if (calls.remove(call.launch.id()) == null) {
      return false;
    }
    if (!keepsChannel) {
      offers.remove(check(call.launch), call.offer);
    }
    if (!call.offer.equals(offers.get(check(call.launch)))) {
      withdraw(call.offer);
    }
    return true;
  }

  private synchronized void end(Call call, Ending.Report report, boolean keepsChannel) {
    if (finish(call, keepsChannel)) {
      inbox.accept(new Event.Ended(call.launch.id(), report));
    }
  }

  private synchronized void runScriptInstead(Call call) {
    if (finish(call, false)) {
      scripts.launch(call.launch);
    }
  }

  private void cancel(long id, int signal) {
    Call call = calls.get(id);
    if (call != null) {
      end(call, call.unanswered.apply(new Ending.Signalled(signal)), false);
    }
  }

  private boolean listens() {
    if (socket == null && !unavailable) {
      try {
        socket = new ChannelSocket(runDir, new Listener(), this::lose);
      } catch (IOException e) {
        lose(String.valueOf(e.getMessage()));
      }
    }
    return !unavailable;
  }

  private synchronized void lose(String why) {
    unavailable = true;
    List.copyOf(calls.values()).forEach(this::runScriptInstead);
    offers.values().forEach(this::withdraw);
    offers.clear();
    log.accept("channels", "every check runs its script, because the socket is unusable: " + why);
  }

  private final class Listener implements ChannelSocket.Listener {
    @Override
    public boolean opened(String key, ChannelSocket.Connection connection) {
      synchronized (ChannelScripts.this) {
        for (Offer offer : offers.values()) {
          if (offer.connection == null && offer.key.equals(key)) {
            offer.connection = connection;
            return true;
          }
        }
        return false;
      }
    }

    @Override
    public void tick() {
      synchronized (ChannelScripts.this) {
        stalls.tick(id -> calls.containsKey(id) || scripts.isRunning(id), scripts.launcherPid());
        for (Call call : List.copyOf(calls.values())) {
          if (++call.silentTicks > SILENT_TICKS) {
            runScriptInstead(call);
          }
        }
        for (Offer offer : List.copyOf(offers.values())) {
          if (++offer.ticks >= LIFETIME_TICKS) {
            withdraw(offers.remove(check(offer.script)));
          }
        }
      }
    }
  }

  @Override
  public ServerProcess.State lookAt(long pid, Duration age) {
    return scripts.lookAt(pid, age);
  }

  @Override
  public synchronized void terminate(long id) {
    cancel(id, SIGTERM);
    scripts.terminate(id);
  }

  @Override
  public synchronized void kill(Set<Long> ids) {
    ids.forEach(id -> cancel(id, SIGKILL));
    scripts.kill(ids);
  }

  @Override
  public void survey(Set<Long> ids, long ticket) {
    scripts.survey(ids, ticket);
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    scripts.left(group, epoch, kill, ticket);
  }

  @Override
  public void conceal(GroupName group, Redaction secrets) {
    scripts.conceal(group, secrets);
  }

  @Override
  public @Nullable SortedMap<Long, Session> sessions() {
    return scripts.sessions();
  }

  @Override
  public void adopt(long id, Session session) {
    scripts.adopt(id, session);
  }

  @Override
  public synchronized void close() throws IOException {
    unavailable = true;
    stalls.close();
    calls.clear();
    offers.values().forEach(this::withdraw);
    offers.clear();
    if (socket != null) {
      socket.close();
    }
  }
}
