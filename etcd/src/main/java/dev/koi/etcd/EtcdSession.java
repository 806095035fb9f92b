package dev.koi.etcd;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.koi.config.EtcdConfig;
import dev.koi.core.etcd.EtcdFailure;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.etcd.UnaryCall.Rpc;
import dev.koi.node.port.Etcd.Reply;
import dev.koi.node.port.Etcd.Request;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Deadline;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Connections, token and watches for one set of endpoints and credentials. */
final class EtcdSession implements Session {

  private static final int RECONNECT_SECONDS = 1;
  private static final int FIRST_LOGIN_SECONDS = 5;

  private final EventLoop thread;
  private final Map<Long, WatchCall> watches = new HashMap<>();
  private final Endpoints endpoints;
  private final Authenticator authenticator;
  private final Future<?> reconnecting;

  /**
   * Begins to connect.
   *
   * @param settled is run when the first attempt to connect and log in has ended, either way
   */
  EtcdSession(ClientSettings settings, EventLoop thread, Executor blocking, Runnable settled)
      throws UnusableSettings {
    this.thread = thread;
    AuthenticateRequest login = login(settings);
    SslContext tls = settings.config().usesTls() ? TlsContexts.of(settings) : null;
    endpoints =
        new Endpoints(
            settings.config().endpoints().stream()
                .map(url -> new Endpoint(url, tls, thread, blocking))
                .toList(),
            this::endWatchesOn);
    authenticator = new Authenticator(login, endpoints, thread);
    reconnecting =
        thread.scheduleWithFixedDelay(
            endpoints::connect, RECONNECT_SECONDS, RECONNECT_SECONDS, SECONDS);
    endpoints.whenSettled(() ->
        authenticator.withToken(
            Deadline.after(FIRST_LOGIN_SECONDS, SECONDS), _ -> settled.run(), _ -> settled.run()));
  }

  private static @Nullable AuthenticateRequest login(ClientSettings settings)
      throws UnusableSettings {
    EtcdConfig.Credentials credentials = settings.config().credentials();
    if (credentials.user() == null || credentials.passwordFile() == null) {
      return null;
    }
    return AuthenticateRequest.newBuilder()
        .setName(credentials.user())
        .setPassword(settings.text(credentials.passwordFile(), Cause.AUTHENTICATION))
        .build();
  }

  @Override
  public void send(Request request, Deadline deadline, Consumer<Reply> replies) {
    new UnaryCall<>(rpc(request), deadline, replies, endpoints, authenticator).start();
  }

  private static Rpc<?, ?> rpc(Request request) {
    return switch (request) {
      case Request.Txn txn -> new Rpc<>(KVGrpc.getTxnMethod(), Messages.txn(txn), Messages::done);
      case Request.Grant(long ttl) ->
          new Rpc<>(
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrantRequest.newBuilder().setTTL(ttl).build(),
              answer -> new Reply.Leased(answer.getID(), answer.getTTL()));
      case Request.KeepAlive(long lease) ->
          new Rpc<>(
              LeaseGrpc.getLeaseKeepAliveMethod(),
              LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
              answer -> new Reply.Leased(lease, Math.max(0, answer.getTTL())));
    };
  }

  @Override
  public void watch(long ticket, WatchRequest request, Consumer<Reply> replies) {
    Consumer<Reply> forgetting =
        reply -> {
          if (reply instanceof Reply.Failed) {
            watches.remove(ticket);
          }
          replies.accept(reply);
        };
    WatchCall watch = new WatchCall(request, forgetting, endpoints, authenticator);
    watches.put(ticket, watch);
    watch.start(thread);
  }

  @Override
  public void cancelWatch(long ticket) {
    WatchCall watch = watches.remove(ticket);
    if (watch != null) {
      watch.cancel();
    }
  }

  /** A watch on a member that stands still would stay silent, and never fail. */
  private void endWatchesOn(Endpoint left, EtcdFailure why) {
    List.copyOf(watches.values()).stream()
        .filter(watch -> watch.isOn(left))
        .forEach(watch -> watch.fail(why));
  }

  @Override
  public void close() {
    reconnecting.cancel(false);
    EtcdFailure replaced = new EtcdFailure(Cause.UNREACHABLE, "the connection is being replaced");
    List.copyOf(watches.values()).forEach(watch -> watch.fail(replaced));
    endpoints.close();
  }
}
