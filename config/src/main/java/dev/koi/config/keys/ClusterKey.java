package dev.koi.config.keys;

import dev.koi.config.Configuration;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.file.Path;

/** From a configuration to the keys that seal and open. */
public final class ClusterKey {

  private ClusterKey() {}

  /**
   * The keys of the key file, or the one that the password makes, which takes its time.
   *
   * @throws IOException if the key file cannot be used; the message says what was expected
   */
  public static KeyRing ring(Configuration.Cluster cluster) throws IOException {
    if (cluster.keyfile() != null) {
      return KeyFile.read(Path.of(cluster.keyfile())).ring();
    }
    if (cluster.password() == null) {
      throw new BadKeyFile("neither cluster.keyfile nor cluster.password is set");
    }
    return KeyRing.ofPassword(cluster.password(), cluster.id());
  }

  /**
   * 32 bytes from which the passwords of services are derived: the same on every node, also on one that
   * joins after {@code koi key rotate}.
   *
   * @throws IOException if the key file cannot be used
   */
  public static byte[] serviceSecret(Configuration.Cluster cluster) throws IOException {
    return cluster.keyfile() == null
        ? ring(cluster).derive(KeyFile.SERVICE_SECRET_PURPOSE)
        : KeyFile.read(Path.of(cluster.keyfile())).serviceSecret().secret();
  }

  /** The same of a cluster that has a password. */
  public static byte[] serviceSecret(String password, int cluster) {
    return KeyRing.ofPassword(password, cluster).derive(KeyFile.SERVICE_SECRET_PURPOSE);
  }
}
