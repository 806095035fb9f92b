package dev.koi.node.http;

import dev.koi.config.Configuration;
import dev.koi.node.api.InProcessRequests;
import dev.koi.node.metrics.MeasurementQueue;
import dev.koi.node.metrics.Scrapes;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Journal;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Listens where one configuration says. Nothing here is fatal: a node must start and keep its
 * masters though a port is taken or a certificate is unreadable. Such faults are logged and tried
 * again.
 */
final class HttpServer implements AutoCloseable {

  private static final long CERTIFICATE_SECONDS = 5;

  /** Short, because a load balancer gets no answer from when another program frees the port. */
  private static final long BIND_SECONDS = 1;

  static {
    System.setProperty("io.netty.noUnsafe", "true");
    System.setProperty("io.netty.jfr.enabled", "false");
    System.setProperty("io.netty.allocator.type", "unpooled");
    InternalLoggerFactory.setDefaultFactory(
        JdkLoggerFactory.INSTANCE); // keeps its debug lines from our log
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
  }

  private final EventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1, new BackgroundThreads("koi-http"), NioIoHandler.newFactory());
  private final EventLoop thread = group.next();
  private final HttpLimits limits;
  private final ConnectionBudget budget;
  private final DaemonClient daemon;
  private final EventFeed events;
  private final MetricsRoute metrics;
  private final Journal journal;
  private final Map<Listener, Channel> listeners = new HashMap<>();

  /** What was logged last about each listener and about TLS, so that a retry does not repeat it. */
  private final Map<String, String> logged = new HashMap<>();

  private @Nullable Site site;
  private boolean retrying;

  /** With {@code patroni}, it answers only Patroni's health routes. */
  private record Listener(Configuration.Endpoint endpoint, boolean patroni) {
    String key() {
      return patroni ? "api.patroni_listen" : "api.listen";
    }

    String describe(Configuration.Endpoint bound) {
      return bound.text() + (patroni ? " for Patroni's health routes" : "");
    }
  }

  private record Site(
      Configuration configuration,
      List<String> names,
      @Nullable TlsIdentity tls,
      HttpRouter router) {}

  HttpServer(
      InProcessRequests requests,
      MeasurementQueue measurements,
      Scrapes scrapes,
      HttpLimits limits,
      Journal journal) {
    this.limits = limits;
    this.budget = new ConnectionBudget(limits);
    this.daemon = new DaemonClient(requests, thread);
    this.events = new EventFeed(daemon, thread);
    this.metrics = new MetricsRoute(daemon, measurements, scrapes, thread);
    this.journal = journal;
    var _ =
        thread.scheduleWithFixedDelay(
            this::renewIdentity, CERTIFICATE_SECONDS, CERTIFICATE_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Takes over a configuration, and reads the certificate again. Open connections stay.
   *
   * @param names of this node
   */
  void configure(Configuration configuration, List<String> names) {
    thread.execute(() -> {
      serve(configuration, names, identity(configuration));
      listen(configuration);
    });
  }

  private void renewIdentity() {
    Site current = site;
    if (current != null) {
      TlsIdentity tls = identity(current.configuration());
      if (!Objects.equals(tls, current.tls())) {
        serve(current.configuration(), current.names(), tls);
      }
    }
  }

  /** From the files as they are now, or the previous one if they cannot be used. */
  private @Nullable TlsIdentity identity(Configuration configuration) {
    TlsIdentity tls = site == null ? null : site.tls();
    try {
      TlsIdentity loaded = TlsIdentity.load(configuration.api(), tls);
      if (tls != null && loaded != null && !loaded.equals(tls)) {
        journal.say(Journal.Level.INFO, "HTTPS uses the new " + loaded.files().getFirst());
      }
      logged.remove("tls");
      return loaded;
    } catch (IOException e) {
      String effect = tls == null ? "HTTPS is off: " : "HTTPS keeps its previous certificate: ";
      log("tls", Journal.Level.ERROR, effect + e.getMessage());
      return tls;
    }
  }

  private void serve(Configuration configuration, List<String> names, @Nullable TlsIdentity tls) {
    List<String> hosts = new ArrayList<>(names);
    hosts.addAll(configuration.api().hosts());
    hosts.addAll(tls == null ? List.of() : tls.names());
    configuration.api().listen().forEach(endpoint -> hosts.add(endpoint.host()));
    configuration.cluster().transport().forEach(endpoint -> hosts.add(endpoint.host()));
    boolean store = configuration.cluster().hasStore();
    TokenVerifier tokens =
        new TokenVerifier(
            daemon,
            store ? null : configuration.api().tokenFile(configuration.node()),
            InstantSource.system());
    site =
        new Site(
            configuration,
            names,
            tls,
            new HttpRouter(
                daemon,
                new HealthChecks(daemon, configuration),
                new OriginPolicy(hosts),
                tokens,
                events,
                metrics,
                thread));
  }

  private void listen(Configuration configuration) {
    List<Listener> wanted = new ArrayList<>();
    configuration.api().listen().forEach(each -> wanted.add(new Listener(each, false)));
    configuration.api().patroniListen().forEach(each -> wanted.add(new Listener(each, true)));
    for (Listener listener : List.copyOf(listeners.keySet())) {
      if (!wanted.contains(listener)) {
        var _ = Objects.requireNonNull(listeners.remove(listener)).close();
        log(
            listener.endpoint().text(),
            Journal.Level.INFO,
            "HTTP no longer listens on " + listener.describe(listener.endpoint()));
      }
    }
    wanted.stream().distinct().filter(each -> !listeners.containsKey(each)).forEach(this::bind);
  }

  private void listenLater() {
    if (!retrying) {
      retrying = true;
      Runnable retry =
          () -> {
            retrying = false;
            listen(Objects.requireNonNull(site).configuration());
          };
      var _ = thread.schedule(retry, BIND_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void bind(Listener listener) {
    Configuration.Endpoint endpoint = listener.endpoint();
    var binding =
        new ServerBootstrap()
            .group(group)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept(channel, listener.patroni());
                  }
                })
            .bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
    listeners.put(listener, binding.channel());
    binding.addListener(result -> {
      if (result.isSuccess()) {
        int port = ((InetSocketAddress) binding.channel().localAddress()).getPort();
        String bound = listener.describe(new Configuration.Endpoint(endpoint.host(), port));
        log(endpoint.text(), Journal.Level.INFO, "HTTP listens on " + bound);
      } else {
        listeners.remove(listener);
        listenLater();
        String cause = result.cause().getMessage();
        log(
            endpoint.text(),
            Journal.Level.ERROR,
            "Cannot listen for HTTP on %s (%s): %s. Trying again every %d s"
                .formatted(
                    endpoint.text(),
                    listener.key(),
                    cause == null ? "unknown host" : cause,
                    BIND_SECONDS));
      }
    });
  }

  private void accept(SocketChannel channel, boolean patroni) {
    InetAddress client = channel.remoteAddress().getAddress();
    ConnectionBudget.Admission admission = budget.admit(client);
    channel.closeFuture().addListener(_ -> budget.closed(client, admission));
    Site current = site;
    if (admission == ConnectionBudget.Admission.CLOSE || current == null) {
      var _ = channel.close();
      return;
    }
    if (current.tls() != null) {
      channel.pipeline().addLast(new OptionalSslHandler(current.tls().context()));
    }
    boolean admitted = admission == ConnectionBudget.Admission.SERVE;
    HttpConnection connection =
        new HttpConnection(
            channel,
            call -> {
              HttpRouter router = (site == null ? current : site).router();
              return patroni ? router.answerAsPatroni(call) : router.answer(call);
            },
            limits,
            budget,
            admitted,
            journal);
    HttpDecoderConfig decoding =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(limits.lineBytes())
            .setMaxHeaderSize(limits.headerBytes());
    channel
        .pipeline()
        .addLast(connection.inputWatcher(), new HttpServerCodec(decoding), connection);
  }

  private void log(String subject, Journal.Level level, String text) {
    if (!text.equals(logged.put(subject, text))) {
      journal.say(level, text);
    }
  }

  /** Returns at once; the thread closes the listeners and connections, and ends. */
  @Override
  public void close() {
    var _ = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
