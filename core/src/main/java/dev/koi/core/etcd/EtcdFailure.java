package dev.koi.core.etcd;

/**
 * Why a request to etcd has no result.
 *
 * @param detail what etcd or the client library said, for a person
 */
public record EtcdFailure(Cause cause, String detail) {

  /** The kinds that koi tells apart. */
  public enum Cause {
    /** No endpoint accepts a connection, or the connection broke. */
    UNREACHABLE,
    /** The member that was asked has no leader, or its leader changed. */
    NO_LEADER,
    /** No answer came in time. */
    TIMEOUT,
    /** "database space exceeded". */
    QUOTA,
    /** The request exceeds {@code --max-request-bytes}, or the message limit of gRPC. */
    TOO_LARGE,
    /** The transaction exceeds {@code --max-txn-ops}. */
    TOO_MANY_OPERATIONS,
    /** The revision at which a watch should start was compacted. */
    COMPACTED,
    /** The lease of a put has expired or was revoked. */
    LEASE_NOT_FOUND,
    AUTHENTICATION,
    PERMISSION,
    TLS,
    OTHER
  }
}
