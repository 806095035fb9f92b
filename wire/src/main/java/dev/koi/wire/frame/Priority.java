package dev.koi.wire.frame;

/**
 * How much of the socket's send buffer may be in use for a datagram to be sent. The kernel charges
 * a datagram to the socket until it has left the machine; towards a host that does not answer ARP
 * or neighbour discovery that takes seconds. Each priority therefore leaves room for those above
 * it.
 */
public enum Priority {
  /** Leases, heartbeats, votes and other small messages, on a path that answers. */
  CONTROL,
  /** Fragments of a large message on a path that answers, and answers to callers. */
  BULK,
  /** Anything on a path that was heard lately, but has left many messages unanswered. */
  UNCONFIRMED,
  /** A probe of a silent path. */
  DISCOVERY,
  /** Anything else on a silent path. */
  SILENT
}
