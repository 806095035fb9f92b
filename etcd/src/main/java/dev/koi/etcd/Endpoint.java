package dev.koi.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import dev.koi.core.etcd.EtcdFailure;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import java.net.URI;
import java.net.URLEncoder;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connection to one member of etcd. */
final class Endpoint {

  private static final int MAX_ANSWER_BYTES = 64 << 20;
  private static final int CONNECT_MILLIS = 2000;

  /** The least that gRPC allows. Pings notice a dead connection that carries only a watch. */
  private static final int PING_SECONDS = 10;

  /**
   * After a cut, TCP's back-off keeps an old connection silent for long; a new one works at once.
   */
  private static final long RECONNECT_AFTER_NANOS = SECONDS.toNanos(3);

  /**
   * gRPC would wait for ever for the greeting of a member that accepted the connection and died.
   */
  private static final int CHECKS_PER_ATTEMPT = 30;

  private static final Metadata.Key<String> TOKEN = header("token");
  private static final Metadata.Key<String> REQUIRE_LEADER = header("hasleader");

  private final URI url;
  private final ManagedChannel channel;

  /** Counts successful answers, so that one slow request is not taken for a silent member. */
  private long answers;

  /** When the first request since the last answer timed out. */
  private @Nullable Long silentSince;

  private long checksWithoutConnection;

  Endpoint(URI url, @Nullable SslContext tls, EventLoop thread, Executor blocking) {
    this.url = url;
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget("dns:///" + URLEncoder.encode(url.getRawAuthority(), UTF_8))
            .eventLoopGroup(thread.parent())
            .channelType(NioSocketChannel.class)
            .executor(thread)
            .offloadExecutor(blocking)
            // On the heap: a pool of direct buffers would take megabytes, and keep them.
            .withOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .proxyDetector(_ -> null)
            .disableRetry()
            .disableServiceConfigLookUp()
            .maxInboundMessageSize(MAX_ANSWER_BYTES)
            .flowControlWindow(1 << 20) // fixed: tuning it takes pings, which etcd rations
            .keepAliveTime(PING_SECONDS, SECONDS)
            .keepAliveTimeout(3, SECONDS);
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  private static Metadata.Key<String> header(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /**
   * Sends one message. A member without a leader refuses the call, and ends it if it is a stream.
   *
   * @param token empty: none
   * @param deadline null for a watch, whose stream stays open
   */
  <Q, A> ClientCall<Q, A> call(
      MethodDescriptor<Q, A> method,
      Q request,
      String token,
      @Nullable Deadline deadline,
      Consumer<A> onAnswer,
      Consumer<Status> onEnd) {
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT.withDeadline(deadline));
    Metadata headers = new Metadata();
    headers.put(REQUIRE_LEADER, "true");
    if (!token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A answer) {
            answers++;
            silentSince = null;
            onAnswer.accept(answer);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            onEnd.accept(status);
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    call.sendMessage(request);
    if (deadline != null) {
      call.halfClose();
    }
    return call;
  }

  long answers() {
    return answers;
  }

  EtcdFailure failure(Status status) {
    return Failures.of(status, url, isConnected());
  }

  boolean isConnected() {
    return channel.getState(false) == ConnectivityState.READY;
  }

  boolean hasFailedToConnect() {
    return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
  }

  /** Runs the task when the present attempt to connect has ended, either way. */
  void afterAttempt(Runnable task) {
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING) {
      channel.notifyWhenStateChanged(state, () -> afterAttempt(task));
    } else {
      task.run();
    }
  }

  /** Connects now if there is no connection: gRPC's own back-off grows to two minutes. */
  void connect() {
    checksWithoutConnection = isConnected() ? 0 : checksWithoutConnection + 1;
    if (checksWithoutConnection % CHECKS_PER_ATTEMPT == CHECKS_PER_ATTEMPT - 1) {
      channel.enterIdle();
    }
    if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
  }

  void timedOut() {
    long now = System.nanoTime();
    if (silentSince == null) {
      silentSince = now;
    } else if (now - silentSince > RECONNECT_AFTER_NANOS && isConnected()) {
      silentSince = null;
      channel.enterIdle();
      connect();
    }
  }

  void close() {
    channel.shutdown();
  }

  @Override
  public String toString() {
    return url.toString();
  }
}
