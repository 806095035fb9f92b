package dev.koi.cli.client;

import dev.koi.services.definition.DefinitionCipher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How to reach other nodes, as far as the user said it. The configuration supplies what is null.
 *
 * @param files the configuration files; empty for the default ones
 * @param reach how long to try to reach a node
 */
public record RemoteOptions(
    List<Path> files,
    @Nullable String secret,
    @Nullable Integer cluster,
    @Nullable Integer port,
    Duration reach) {

  public RemoteOptions {
    files = List.copyOf(files);
  }

  /**
   * What signs the cluster's definition: of the given password, or else of the configuration.
   *
   * @throws IOException if the key or the configuration cannot be used; the message is for a person
   */
  public DefinitionCipher cipher() throws IOException {
    return Afar.cipher(this);
  }

  /** Leaves the secret out. */
  @Override
  public String toString() {
    return "RemoteOptions[files=" + files + ", cluster=" + cluster + ", port=" + port + "]";
  }
}
