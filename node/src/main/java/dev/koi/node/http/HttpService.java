package dev.koi.node.http;

import dev.koi.config.Configuration;
import dev.koi.config.HostName;
import dev.koi.core.name.NodeName;
import dev.koi.node.api.InProcessRequests;
import dev.koi.node.metrics.MeasurementQueue;
import dev.koi.node.metrics.Scrapes;
import dev.koi.node.os.BackgroundThreads;
import dev.koi.node.port.Journal;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Starts, changes and stops HTTP as the configuration says. While it is off, no server code is
 * loaded.
 */
public final class HttpService implements AutoCloseable {

  private final InProcessRequests requests;
  private final MeasurementQueue measurements;
  private final Scrapes scrapes;
  private final Journal journal;

  /** Loading the server takes some tenths of a second, which the event loop cannot spare. */
  private @Nullable ExecutorService starter;

  private @Nullable HttpServer server;

  public HttpService(
      InProcessRequests requests, MeasurementQueue measurements, Scrapes scrapes, Journal journal) {
    this.scrapes = scrapes;
    this.measurements = measurements;
    this.requests = requests;
    this.journal = journal;
  }

  /** Returns at once. */
  public void configure(Configuration configuration, NodeName name) {
    if (starter == null && configuration.api().isOn()) {
      measurements.open();
      BackgroundThreads threads = new BackgroundThreads("koi-http-start");
      starter =
          new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    }
    if (starter != null) {
      starter.execute(() -> {
        if (server == null) {
          server = new HttpServer(requests, measurements, scrapes, HttpLimits.DEFAULT, journal);
        }
        server.configure(configuration, names(name));
      });
    }
  }

  private List<String> names(NodeName name) {
    try {
      return List.of(name.toString(), HostName.read().toString());
    } catch (IOException e) {
      journal.say(
          Journal.Level.WARN, "HTTP does not accept this machine's host name: " + e.getMessage());
      return List.of(name.toString());
    }
  }

  @Override
  public void close() {
    if (starter != null) {
      starter.execute(() -> {
        if (server != null) {
          server.close();
        }
      });
      starter.shutdown();
    }
  }
}
