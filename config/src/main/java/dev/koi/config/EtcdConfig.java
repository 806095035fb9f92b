package dev.koi.config;

import dev.koi.core.lease.Outage;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Section {@code store} with {@code backend etcd}. It names the files that hold secrets, and holds
 * none.
 *
 * @param endpoints each with scheme, host and port; all have the same scheme. Empty only on a node
 *     that is no elector
 * @param prefix of all keys; it ends with a slash
 * @param leaderTtl of the leader key's lease, in whole seconds
 * @param electionTimeout etcd's own {@code --election-timeout}
 */
public record EtcdConfig(
    List<URI> endpoints,
    String prefix,
    Duration leaderTtl,
    Duration electionTimeout,
    Credentials credentials) {

  /**
   * After etcd's election: requests to the old leader time out, and koi's leader takes its key
   * anew.
   */
  private static final Duration RECOVERY = Duration.ofMillis(1500);

  /** etcd looks for expired leases this often. */
  private static final Duration EXPIRY_SCAN = Duration.ofMillis(500);

  /**
   * How the client and etcd prove who they are.
   *
   * @param tlsCa null: the system's trusted certificates
   * @param tlsCert null: no client certificate; else {@code tlsKey} is set too
   * @param user null: no password authentication; else {@code passwordFile} is set too
   */
  public record Credentials(
      @Nullable String tlsCa,
      @Nullable String tlsCert,
      @Nullable String tlsKey,
      @Nullable String user,
      @Nullable String passwordFile) {

    public static final Credentials NONE = new Credentials(null, null, null, null, null);

    /** The files by the keys that name them. */
    public Map<String, Path> files() {
      Map<String, Path> files = new LinkedHashMap<>();
      add(files, StoreSettings.TLS_CA, tlsCa);
      add(files, StoreSettings.TLS_CERT, tlsCert);
      add(files, StoreSettings.TLS_KEY, tlsKey);
      add(files, StoreSettings.PASSWORD_FILE, passwordFile);
      return files;
    }

    private static void add(Map<String, Path> files, Setting<?> key, @Nullable String name) {
      if (name != null) {
        files.put(key.name(), Path.of(name));
      }
    }

    /** The text of one of the files, without its last line break. */
    public static String read(Path file) throws IOException {
      if (Files.exists(file) && (!Files.isRegularFile(file) || Files.size(file) > 1 << 20)) {
        throw new IOException(file + " is not a regular file of at most 1 MiB");
      }
      String text;
      try {
        text = Files.readString(file).replaceFirst("\r?\n\\z", "");
      } catch (CharacterCodingException e) {
        throw new IOException(file + " is not text in UTF-8", e);
      }
      if (text.isEmpty()) {
        throw new IOException(file + " is empty");
      }
      return text;
    }
  }

  public EtcdConfig {
    endpoints = List.copyOf(endpoints);
  }

  /** With the defaults, and without TLS files or a user. */
  public static EtcdConfig of(List<URI> endpoints, String prefix) {
    Values defaults = new Values();
    return new EtcdConfig(
        endpoints,
        prefix,
        defaults.get(StoreSettings.LEADER_TTL),
        defaults.get(StoreSettings.ETCD_ELECTION_TIMEOUT),
        Credentials.NONE);
  }

  public boolean usesTls() {
    return endpoints.stream().anyMatch(endpoint -> endpoint.getScheme().equals("https"));
  }

  /**
   * How long no lease is confirmed when etcd's leader is lost. Its members wait up to twice the
   * time-out.
   */
  public Duration etcdElection() {
    return electionTimeout.multipliedBy(2).plus(RECOVERY).plus(Outage.ROUND_TRIPS);
  }

  /** From the loss of koi's leader until another elector has the leader key. */
  public Duration leaderElection() {
    return leaderTtl.plus(EXPIRY_SCAN).plus(Outage.ROUND_TRIPS);
  }
}
