package dev.koi.node.port;

import dev.koi.core.tls.Authority;
import dev.koi.core.tls.CertifiedService;
import dev.koi.core.tls.TlsState;
import dev.koi.services.tls.TlsFolder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The work with keys and certificates. */
public interface Certificates {

  /**
   * Keeps the services' folders {@code tls} from now on, in place of those of the last call. The
   * job has a further result whenever that changes, as with a renewal.
   *
   * @param state null: the one that this node has saved
   * @param addresses those at which other nodes reach this one
   */
  void keep(
      Job<Result> job,
      @Nullable TlsState state,
      List<CertifiedService> services,
      List<String> addresses);

  void createAuthority(Job<Result> job);

  /** Seals the state's keys with the present cluster key. */
  void reseal(Job<Result> job, TlsState state);

  /** Writes the authority's certificates into a file that every local user can read. */
  void publish(Job<Result> job, String certificates);

  /** What came of a call. */
  sealed interface Result {}

  /**
   * The folders.
   *
   * @param state what they follow; null if this node has none, and so has written nothing
   * @param folders by the services' places
   */
  record Kept(@Nullable TlsState state, Map<String, TlsFolder.Result> folders) implements Result {}

  /** A new authority, with its key sealed. */
  record Created(Authority authority) implements Result {}

  /** The same state under the present cluster key. */
  record Resealed(TlsState state) implements Result {}

  /** The file of {@link #publish}. */
  record Published(String file) implements Result {}

  /** The call could not be carried out. */
  record Failed(String why) implements Result {}
}
