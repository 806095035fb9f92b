package dev.koi.node.port;

import dev.koi.core.message.ClientPath;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds out, off the event loop, whether this node's firewall would admit a service's clients. */
public interface Firewall {

  /**
   * What is tried.
   *
   * @param ports at which to look for further clients; empty on a standby
   * @param addresses at which to look for them; empty for any of this node's
   * @param devices the interface of each address that names one
   * @param nodes the addresses that are no clients
   * @param checksRoutes false on a standby that gets routes when it is promoted
   */
  record Call(
      List<ClientPath> known,
      Set<Integer> ports,
      Set<String> addresses,
      Map<String, String> devices,
      Set<String> nodes,
      boolean checksRoutes) {}

  /**
   * What came of it.
   *
   * @param connected those of the tried clients that are connected now
   * @param untried why the firewall cannot be tried, in words that everyone may read
   */
  record Trial(List<ClientPath> connected, Set<ClientPath> rejected, @Nullable String untried) {

    public static Trial impossible(String why) {
      return new Trial(List.of(), Set.of(), why);
    }
  }

  void run(Job<Trial> job, Call call);
}
