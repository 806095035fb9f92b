package dev.koi.etcd;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.EtcdFailure.Cause;
import io.grpc.Status;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Maps gRPC's statuses to causes. etcd's errors share few codes, so its own client also goes by the
 * text.
 */
final class Failures {

  /** The first that matches counts. */
  private static final List<Map.Entry<String, Cause>> BY_TEXT =
      List.of(
          Map.entry("database space exceeded", Cause.QUOTA),
          Map.entry("request is too large", Cause.TOO_LARGE),
          Map.entry("message larger than max", Cause.TOO_LARGE),
          Map.entry("exceeds maximum size", Cause.TOO_LARGE),
          Map.entry("too many operations", Cause.TOO_MANY_OPERATIONS),
          Map.entry("has been compacted", Cause.COMPACTED),
          Map.entry("lease not found", Cause.LEASE_NOT_FOUND),
          Map.entry("no leader", Cause.NO_LEADER),
          Map.entry("not leader", Cause.NO_LEADER),
          Map.entry("leader changed", Cause.NO_LEADER),
          Map.entry("previous leader failure", Cause.NO_LEADER),
          Map.entry("request timed out", Cause.TIMEOUT),
          Map.entry("context deadline exceeded", Cause.TIMEOUT),
          Map.entry("authentication failed", Cause.AUTHENTICATION),
          Map.entry("permission denied", Cause.PERMISSION));

  /** etcd says these before it carries anything out. */
  private static final List<String> TOKEN_REJECTED =
      List.of("invalid auth token", "revision of auth store is old", "user name is empty");

  private Failures() {}

  static boolean rejectsToken(Status status) {
    return TOKEN_REJECTED.stream().anyMatch(description(status)::contains);
  }

  /**
   * What a status means.
   *
   * @param connected whether the endpoint has a connection
   */
  static EtcdFailure of(Status status, Object endpoint, boolean connected) {
    EtcdFailure failure = of(status, connected);
    return new EtcdFailure(failure.cause(), endpoint + ": " + failure.detail());
  }

  private static EtcdFailure of(Status status, boolean connected) {
    String text = description(status);
    Throwable error = status.getCause();
    if (has(error, NotSslRecordException.class)) {
      return new EtcdFailure(Cause.TLS, "the port does not speak TLS");
    } else if (has(error, SslHandshakeTimeoutException.class)) {
      return new EtcdFailure(Cause.UNREACHABLE, "no answer to the TLS handshake");
    } else if (has(error, UnknownHostException.class)) {
      return new EtcdFailure(Cause.UNREACHABLE, "the host name cannot be resolved");
    } else if (error != null) {
      if (has(error, CertificateException.class)) {
        return new EtcdFailure(
            Cause.TLS, "its certificate is not accepted: " + innermostMessage(error));
      }
      boolean tls = has(error, SSLException.class);
      if (tls
          && innermostMessage(error)
              .matches(".*Received fatal alert: .*(certificate|unknown_ca).*")) {
        return new EtcdFailure(
            Cause.TLS, "it wants another client certificate: " + innermostMessage(error));
      }
      boolean network = status.getCode() == Status.Code.UNAVAILABLE || !connected;
      return new EtcdFailure(
          tls ? Cause.TLS : network ? Cause.UNREACHABLE : Cause.OTHER, innermostMessage(error));
    } else if (rejectsToken(status)) {
      return new EtcdFailure(Cause.AUTHENTICATION, text);
    }
    for (Map.Entry<String, Cause> known : BY_TEXT) {
      if (text.contains(known.getKey())) {
        return new EtcdFailure(known.getValue(), text);
      }
    }
    return switch (status.getCode()) {
      case DEADLINE_EXCEEDED ->
          connected
              ? new EtcdFailure(Cause.TIMEOUT, "no answer in time")
              : new EtcdFailure(Cause.UNREACHABLE, "no connection in time");
      case UNAVAILABLE ->
          new EtcdFailure(
              Cause.UNREACHABLE,
              text.startsWith("Network closed") ? "it closed the connection" : text);
      case UNAUTHENTICATED -> new EtcdFailure(Cause.AUTHENTICATION, text);
      case PERMISSION_DENIED -> new EtcdFailure(Cause.PERMISSION, text);
      default -> new EtcdFailure(Cause.OTHER, text);
    };
  }

  static String description(Status status) {
    return Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
  }

  static String innermostMessage(Throwable error) {
    String message = error.getClass().getSimpleName();
    for (Throwable at = error; at != null; at = at.getCause()) {
      message = Objects.requireNonNullElse(at.getMessage(), message);
    }
    return message;
  }

  private static boolean has(@Nullable Throwable error, Class<?> kind) {
    return error != null && (kind.isInstance(error) || has(error.getCause(), kind));
  }
}
