package dev.koi.sim;

import dev.koi.core.message.Action;
import dev.koi.core.runner.Ending;
import dev.koi.core.tls.Authority;
import dev.koi.core.tls.CertifiedService;
import dev.koi.core.tls.TlsState;
import dev.koi.node.port.Certificates;
import dev.koi.node.port.Job;
import dev.koi.services.tls.TlsFolder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine's certificate files, which survive a crash, and the server that loads them. As the
 * templates do, the server loads them when it starts and in each {@code status}.
 */
final class SimCertificates {

  /** The name of the service that has {@code tls offer}. */
  static final String SERVICE = "tls";

  /** In the year 2100. */
  private static final long END_OF_AUTHORITIES = 4_102_444_800L;

  /**
   * The contents of the folder.
   *
   * @param issuer the authority that has signed the server's certificate
   * @param trusted the authorities that the server accepts from others
   */
  record Files(String issuer, String trusted) {

    String id() {
      return Integer.toHexString((issuer + trusted).hashCode());
    }
  }

  private final Scene scene;
  private final SimNode node;
  private final Chance chance;
  private @Nullable TlsState saved;
  private @Nullable Files written;
  private @Nullable Files loaded;
  private @Nullable SimService server;
  private long busyUntil;

  SimCertificates(Scene scene, SimNode node, Chance chance) {
    this.scene = scene;
    this.node = node;
    this.chance = chance;
  }

  /** What the running server uses; null if it is stopped or has no certificate. */
  @Nullable Files inUse() {
    return server != null && server.isStarted() ? loaded : null;
  }

  /** A script of the service has succeeded. Returns its report. */
  Ending.Report ends(SimService service, Action action, int exit) {
    server = service;
    if (action == Action.START || action == Action.STATUS) {
      loaded = written;
    }
    Files used = action == Action.STATUS ? inUse() : null;
    return new Ending.Report(
        new Ending.Exited(exit),
        used == null ? List.of() : List.of("KOI_CERTIFICATE " + used.id()));
  }

  /** For one run of the daemon. */
  Certificates port(Life daemon) {
    return new Certificates() {
      @Override
      public void keep(
          Job<Certificates.Result> job,
          @Nullable TlsState state,
          List<CertifiedService> services,
          List<String> addresses) {
        submit(daemon, job, () -> write(state, services));
      }

      @Override
      public void createAuthority(Job<Certificates.Result> job) {
        String name = "<authority " + Long.toHexString(chance.draw()) + ">";
        submit(daemon, job, () -> new Created(new Authority(name, "key", END_OF_AUTHORITIES)));
      }

      @Override
      public void reseal(Job<Certificates.Result> job, TlsState state) {
        submit(daemon, job, () -> new Resealed(state));
      }

      @Override
      public void publish(Job<Certificates.Result> job, String certificates) {
        submit(daemon, job, () -> new Published("/run/koi.authority/ca.crt"));
      }
    };
  }

  private Certificates.Result write(@Nullable TlsState given, List<CertifiedService> services) {
    TlsState state = given == null ? saved : given;
    saved = state;
    Map<String, TlsFolder.Result> folders = new TreeMap<>();
    if (state != null) {
      for (CertifiedService service : services) {
        written = new Files(state.current().certificate(), state.trusted());
        folders.put(service.place(), new TlsFolder.Result(written.id(), null));
      }
    }
    return new Certificates.Kept(state, folders);
  }

  private void submit(
      Life daemon, Job<Certificates.Result> job, Supplier<Certificates.Result> work) {
    busyUntil = Math.max(busyUntil, scene.now()) + chance.anyMillis(5, 1_000);
    Runnable end =
        () -> {
          if (node.runs(daemon)) {
            daemon.deliver(job.ended(work.get()));
          }
        };
    scene.timeline().at(busyUntil, () -> daemon.work(end));
  }
}
