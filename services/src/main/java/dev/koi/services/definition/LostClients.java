package dev.koi.services.definition;

import dev.koi.core.guard.Leftover;
import dev.koi.core.message.ClientPath;
import dev.koi.core.service.ServiceOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the connected clients that could not connect again after a service has changed. */
public final class LostClients {

  /** The templates' variables for the addresses on which a server listens. */
  private static final List<String> LISTEN = List.of("LISTEN", "REDIS_BIND");

  /** Those for its port. Other services name a port only for their checks. */
  private static final List<String> PORTS =
      List.of("PGPORT", "POOLER_PORT", "MARIADB_PORT", "REDIS_PORT");

  private static final List<String> ANY_ADDRESS = List.of("*", "0.0.0.0", "::", "::*");

  private LostClients() {}

  /**
   * Returns a clause that names one of them.
   *
   * @param after null if the service is removed
   * @param provided the addresses that the changed services have afterwards
   */
  public static Optional<String> of(
      ServiceOptions before,
      @Nullable ServiceOptions after,
      Set<String> provided,
      List<ClientPath> connections) {
    ClientAccess was = ClientAccess.of(before);
    Predicate<ClientPath> losesAddress =
        each -> was.provided().contains(each.address()) && !provided.contains(each.address());
    Predicate<ClientPath> losesPort =
        each -> after != null && serves(before, each) && !serves(after, each);
    List<ClientPath> lost = connections.stream().filter(losesAddress.or(losesPort)).toList();
    long others = lost.stream().map(ClientPath::client).distinct().count() - 1;
    return lost.stream()
        .findFirst()
        .map(first ->
            "would no longer serve at %s port %d, to which %s is connected now%s"
                .formatted(
                    first.address(),
                    first.port(),
                    first.client(),
                    others > 0 ? ", and " + others + " more" : ""));
  }

  /** A host's name may stand for any address. */
  private static boolean serves(ServiceOptions options, ClientPath connection) {
    List<String> ports =
        PORTS.stream().flatMap(name -> Stream.ofNullable(options.environment().get(name))).toList();
    List<String> addresses =
        LISTEN.stream()
            .flatMap(name -> Stream.ofNullable(options.environment().get(name)))
            .flatMap(value -> Stream.of(value.strip().split("[\\s,]+")))
            .map(word -> word.startsWith("-") ? word.substring(1) : word)
            .toList();
    return ports.contains(Integer.toString(connection.port()))
        && (addresses.isEmpty()
            || addresses.stream().anyMatch(each -> mayCover(each, connection.address())));
  }

  private static boolean mayCover(String listened, String address) {
    boolean isLiteral = listened.contains(":") || listened.matches("[0-9.]+");
    return ANY_ADDRESS.contains(listened)
        || (isLiteral
            ? Leftover.named(listened).key().equals(address)
            : !listened.equals("localhost"));
  }
}
