package dev.koi.config;

import dev.koi.config.info.Position;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The rules between the keys of section {@code store}. */
final class StoreChecks {

  private final Values values;
  private final Problems problems;
  private final Position backendAt;

  StoreChecks(Values values, Problems problems, Position origin) {
    this.values = values;
    this.problems = problems;
    this.backendAt = values.positionOf(StoreSettings.BACKEND, origin);
  }

  /**
   * Reports what is wrong.
   *
   * @param open which files everyone on this machine may read
   */
  void run(Predicate<String> open) {
    if (!values.areSound(StoreSettings.ALL)) {
      return;
    }
    EtcdConfig etcd = StoreSettings.etcd(values);
    if (etcd == null) {
      unusedKeys();
      return;
    }
    if (values.areSound(List.of(ClusterSettings.ELECTORS))
        && values.or(ClusterSettings.ELECTORS, List.of()).isEmpty()) {
      problems.error(
          backendAt,
          "store.backend etcd needs cluster.electors: the nodes that are etcd's clients");
    }
    endpoints(etcd);
    requires(StoreSettings.TLS_CERT, StoreSettings.TLS_KEY);
    requires(StoreSettings.TLS_KEY, StoreSettings.TLS_CERT);
    requires(StoreSettings.USER, StoreSettings.PASSWORD_FILE);
    requires(StoreSettings.PASSWORD_FILE, StoreSettings.USER);
    leaderTtl(etcd);
    for (Setting<String> secret : List.of(StoreSettings.TLS_KEY, StoreSettings.PASSWORD_FILE)) {
      String file = values.find(secret);
      if (file != null && open.test(file)) {
        problems.warning(
            at(secret),
            secret.name() + " can be read by everyone on this machine: chmod o= " + file);
      }
    }
  }

  /**
   * A node that ran its own Raft beside a cluster on etcd would never join it: so this is an error.
   */
  private void unusedKeys() {
    List<Setting<?>> written = StoreSettings.OF_ETCD.stream().filter(values::isWritten).toList();
    if (written.isEmpty()) {
      return;
    }
    String names = written.stream().map(Setting::name).collect(Collectors.joining(", "));
    if (values.isWritten(StoreSettings.BACKEND)) {
      problems.warning(at(written.getFirst()), names + ": not used with store.backend raft");
    } else {
      problems.error(at(written.getFirst()), names + ": write `backend etcd` in section store too");
    }
  }

  private void endpoints(EtcdConfig etcd) {
    Position at = at(StoreSettings.ENDPOINTS);
    if (etcd.endpoints().isEmpty()) {
      if (values.get(NodeSettings.ELECTOR)) {
        problems.error(
            at,
            "store.endpoints is missing: an elector needs etcd's client URLs, such as"
                + " https://etcd1:2379");
      }
    } else if (etcd.endpoints().stream().map(URI::getScheme).distinct().count() > 1) {
      problems.error(
          at, "store.endpoints mixes http:// and https://: use one of them for all members");
    } else if (!etcd.usesTls()) {
      for (Setting<?> file : List.of(StoreSettings.TLS_CA, StoreSettings.TLS_CERT)) {
        if (values.isWritten(file)) {
          problems.error(at(file), file.name() + " needs store.endpoints that begin with https://");
        }
      }
      if (etcd.credentials().user() != null
          && !etcd.endpoints().stream().allMatch(StoreChecks::isLocal)) {
        problems.warning(
            at, "the password of store.user crosses the network unencrypted: use https://");
      }
    }
  }

  private static boolean isLocal(URI endpoint) {
    return endpoint.getHost().matches("localhost|127(\\.\\d+){3}|\\[::1]");
  }

  private void requires(Setting<?> written, Setting<?> needed) {
    if (values.isWritten(written) && !values.isWritten(needed)) {
      problems.error(at(written), written.name() + " needs " + needed.name());
    }
  }

  /** etcd would raise a shorter one silently, and the printed bounds would be wrong. */
  private void leaderTtl(EtcdConfig etcd) {
    Duration least = Duration.ofSeconds(Math.ceilDiv(etcd.electionTimeout().toMillis() * 3, 2000));
    Position at =
        values.positionOf(StoreSettings.LEADER_TTL, at(StoreSettings.ETCD_ELECTION_TIMEOUT));
    if (etcd.leaderTtl().toNanosPart() != 0) {
      problems.error(at, "store.leader_ttl: etcd counts leases in whole seconds");
    } else if (etcd.leaderTtl().compareTo(least) < 0) {
      problems.error(
          at,
          "store.leader_ttl must be at least %s: etcd grants no shorter lease with an election time-out of %s"
              .formatted(Durations.text(least), Durations.text(etcd.electionTimeout())));
    }
  }

  private Position at(Setting<?> setting) {
    return values.positionOf(setting, backendAt);
  }
}
