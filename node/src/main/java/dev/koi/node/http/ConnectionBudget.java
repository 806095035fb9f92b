package dev.koi.node.http;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** Counts what all connections use together against the {@link HttpLimits}. */
final class ConnectionBudget {

  /**
   * Connections beyond the limit are told so. Beyond this many of those, they are closed
   * unanswered.
   */
  private static final int MAX_REFUSING = 256;

  /** An answer of this size is always sent: health checks go on while others do not read theirs. */
  private static final int SMALL_BYTES = 4 << 10;

  /** What becomes of a new connection. */
  enum Admission {
    SERVE,
    REFUSE,
    CLOSE,
  }

  private final HttpLimits limits;
  private final Map<InetAddress, Integer> byAddress = new HashMap<>();
  private int served;
  private int refusing;
  private long unsent;

  ConnectionBudget(HttpLimits limits) {
    this.limits = limits;
  }

  Admission admit(InetAddress client) {
    if (served < limits.connections() && byAddress.getOrDefault(client, 0) < limits.perAddress()) {
      served++;
      byAddress.merge(client, 1, Integer::sum);
      return Admission.SERVE;
    }
    if (refusing < MAX_REFUSING) {
      refusing++;
      return Admission.REFUSE;
    }
    return Admission.CLOSE;
  }

  void closed(InetAddress client, Admission admission) {
    if (admission == Admission.SERVE) {
      served--;
      byAddress.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
    } else if (admission == Admission.REFUSE) {
      refusing--;
    }
  }

  boolean hasRoomFor(int bytes) {
    return bytes <= SMALL_BYTES || unsent + bytes <= limits.unsentBytes();
  }

  /** Negative once they are sent. */
  void addUnsent(int bytes) {
    unsent += bytes;
  }
}
