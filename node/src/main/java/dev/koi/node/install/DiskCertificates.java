package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.HostName;
import dev.koi.config.file.DurableFiles;
import dev.koi.core.tls.Authority;
import dev.koi.core.tls.CertifiedService;
import dev.koi.core.tls.TlsState;
import dev.koi.node.log.Words;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Certificates;
import dev.koi.node.port.Event;
import dev.koi.node.port.Job;
import dev.koi.node.port.Reread;
import dev.koi.services.IssuedFiles;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.tls.AuthorityKeys;
import dev.koi.services.tls.OpenSsl;
import dev.koi.services.tls.TlsFolder;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Issues this node's certificates, in one thread of normal priority. */
public final class DiskCertificates implements Certificates, AutoCloseable {

  /** How soon a new address, a deleted file or the end of a failure is noticed. */
  private static final long CHECK_SECONDS = 20;

  /** With it, a node that returns renews its certificates without a leader. */
  private static final String SAVED = "tls-authority.json";

  private interface Work {
    Result run() throws IOException;
  }

  private final Supplier<Reread.Fresh> running;
  private final Consumer<Event> inbox;
  private final Consumer<String> warn;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(new BackgroundThreads("koi-certificates"));
  private @Nullable Future<?> keeping;

  // Only the thread uses these. A key takes long to derive from a password.
  private Configuration.@Nullable Cluster keysOf;
  private @Nullable AuthorityKeys keys;
  private @Nullable TlsState saved;
  private @Nullable Event posted;

  public DiskCertificates(
      Supplier<Reread.Fresh> running, Consumer<Event> inbox, Consumer<String> warn) {
    this.running = running;
    this.inbox = inbox;
    this.warn = warn;
  }

  @Override
  public void keep(
      Job<Result> job,
      @Nullable TlsState state,
      List<CertifiedService> services,
      List<String> addresses) {
    if (keeping != null) {
      keeping.cancel(false);
    }
    Runnable check =
        () -> {
          Event event = attempt(job, () -> keep(state, services, addresses));
          if (!event.equals(posted)) {
            posted = event;
            inbox.accept(event);
          }
        };
    keeping =
        services.isEmpty()
            ? thread.submit(check)
            : thread.scheduleWithFixedDelay(check, 0, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  private Result keep(@Nullable TlsState given, List<CertifiedService> services, List<String> seen)
      throws IOException {
    TlsState state = given == null ? load() : save(given);
    Map<String, TlsFolder.Result> folders = new TreeMap<>();
    if (state == null) {
      return new Kept(null, folders);
    }
    List<String> found = machineNames();
    found.addAll(seen);
    String node = running.get().name().text();
    for (CertifiedService service : services) {
      try {
        folders.put(
            service.place(),
            new TlsFolder(service)
                .keep(state, node, found, stored -> keys().open(stored), ssl(), Instant.now()));
      } catch (IOException e) {
        // A roll-out may have moved the service's folder, and the next call has the new one.
        if (Files.isDirectory(Path.of(service.folder()))) {
          folders.put(service.place(), new TlsFolder.Result(null, Words.of(e)));
        }
      }
    }
    return new Kept(state, folders);
  }

  @Override
  public void publish(Job<Result> job, String certificates) {
    thread.execute(() -> inbox.accept(attempt(job, () -> publish(certificates))));
  }

  /** Beside the run folder, which systemd removes while koinode restarts. */
  private Result publish(String certificates) throws IOException {
    Path folder = Path.of(Path.of(running.get().configuration().node().runDir()) + ".authority");
    DurableFiles.makeFolders(folder);
    DurableFiles.setMode(folder, DurableFiles.PUBLIC_EXECUTABLE);
    Path file = folder.resolve(IssuedFiles.TRUSTED).toAbsolutePath();
    DurableFiles.write(file, certificates, DurableFiles.PUBLIC);
    return new Published(file.toString());
  }

  private static List<String> machineNames() throws IOException {
    List<String> names = new ArrayList<>(List.of("localhost", HostName.text()));
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(address -> !address.isLinkLocalAddress())
        .map(InetAddress::getHostAddress)
        .forEach(names::add);
    return names;
  }

  /** One that does not open may be of another cluster, and must not be offered to this one. */
  private @Nullable TlsState load() {
    Path file = stateDir().resolve(SAVED);
    if (saved == null && Files.exists(file)) {
      try {
        TlsState state = DefinitionJson.read(TlsState.class, Files.readString(file));
        keys().open(state);
        saved = state;
      } catch (IOException | MalformedResponse e) {
        warn.accept(file + " is ignored, and the leader's authority is used: " + e.getMessage());
      }
    }
    return saved;
  }

  private TlsState save(TlsState state) {
    if (!state.equals(saved)) {
      saved = state;
      byte[] json = DefinitionJson.write(TlsState.class, state).getBytes(StandardCharsets.UTF_8);
      try {
        DurableFiles.writeOwn(stateDir().resolve(SAVED), json);
      } catch (IOException e) {
        warn.accept("After a restart, certificates will wait for a leader: " + Words.of(e));
      }
    }
    return state;
  }

  @Override
  public void createAuthority(Job<Result> job) {
    submit(
        job,
        () -> {
          Authority authority = ssl().createAuthority(Instant.now());
          return new Created(keys().seal(authority));
        });
  }

  @Override
  public void reseal(Job<Result> job, TlsState state) {
    submit(job, () -> new Resealed(keys().seal(keys().open(state))));
  }

  private void submit(Job<Result> job, Work work) {
    thread.execute(() -> inbox.accept(attempt(job, work)));
  }

  private static Event attempt(Job<Result> job, Work work) {
    return job.run(
        () -> {
          try {
            return work.run();
          } catch (IOException e) {
            return new Failed(Words.of(e));
          }
        },
        Failed::new);
  }

  private AuthorityKeys keys() throws IOException {
    Configuration.Cluster cluster = running.get().configuration().cluster();
    if (keys == null || cluster.keyfile() != null || !cluster.equals(keysOf)) {
      keys = new AuthorityKeys(DefinitionCipher.of(cluster));
      keysOf = cluster;
    }
    return keys;
  }

  private OpenSsl ssl() {
    return new OpenSsl(stateDir().resolve("tls-scratch"));
  }

  private Path stateDir() {
    return Path.of(running.get().configuration().node().stateDir()).toAbsolutePath();
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
