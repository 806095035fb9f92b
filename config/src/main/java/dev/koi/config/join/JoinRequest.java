package dev.koi.config.join;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.NodeName;
import org.jspecify.annotations.Nullable;

/**
 * What a joiner says about itself.
 *
 * @param attempt random, and the same each time that this joiner asks
 * @param host null: the source address of its datagram
 * @param replace whether it takes the place of a lost node of its name
 * @param supportedLevel the highest {@link FeatureLevel} of its program
 */
public record JoinRequest(
    NodeName name,
    String attempt,
    boolean voter,
    @Nullable String host,
    int port,
    boolean replace,
    int supportedLevel) {

  /** Of a joiner that runs this program. */
  public JoinRequest(
      NodeName name,
      String attempt,
      boolean voter,
      @Nullable String host,
      int port,
      boolean replace) {
    this(name, attempt, voter, host, port, replace, FeatureLevel.SUPPORTED);
  }
}
