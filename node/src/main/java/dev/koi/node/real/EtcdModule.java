package dev.koi.node.real;

import dev.koi.config.EtcdConfig;
import dev.koi.config.EtcdInstallation;
import dev.koi.node.port.Event;
import dev.koi.node.port.Journal;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads the optional module {@code etcd}. Its Protobuf has the class names of the daemon's Protobuf
 * Lite, so its class loader sees only the JDK and koi's own classes.
 */
public final class EtcdModule {

  private static final String CLIENT = "dev.koi.etcd.JetcdClient";

  /**
   * Loading and connecting take longer than a request may, which would be reported as etcd's
   * failure.
   */
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

  private static @Nullable ClassLoader loader;

  private EtcdModule() {}

  /** A client that has begun to connect. */
  public static EtcdClient open(EtcdConfig config, Consumer<Event> inbox, Journal journal)
      throws IOException {
    try {
      return Class.forName(CLIENT, true, loader())
          .asSubclass(EtcdClient.class)
          .getConstructor(EtcdConfig.class, Consumer.class, Journal.class)
          .newInstance(config, inbox, journal);
    } catch (ReflectiveOperationException | LinkageError e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(
          "the etcd module cannot be loaded (" + cause + "): install koi-etcd again", e);
    }
  }

  /** The same after its first attempt to connect, or after some seconds. */
  public static EtcdClient connect(EtcdConfig config, Consumer<Event> inbox, Journal journal)
      throws IOException {
    EtcdClient client = open(config, inbox, journal);
    try {
      if (!client.awaitFirstAttempt(FIRST_ATTEMPT)) {
        journal.say(Journal.Level.INFO, "etcd has not answered yet; starting without it");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return client;
  }

  private static synchronized ClassLoader loader() throws IOException {
    if (loader == null) {
      List<URL> urls = new ArrayList<>();
      for (Path entry : EtcdInstallation.classPath()) {
        urls.add(entry.toUri().toURL());
      }
      ClassLoader own = new URLClassLoader("etcd", urls.toArray(URL[]::new), new KoiClasses());
      // This opens every jar, so that an upgrade may delete them while the daemon runs.
      List<URL> _ = Collections.list(own.getResources("META-INF/MANIFEST.MF"));
      loader = own;
    }
    return loader;
  }

  /** The JDK, and the daemon's classes without their libraries. */
  private static final class KoiClasses extends ClassLoader {

    KoiClasses() {
      super("koi", getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (!name.startsWith("dev.koi.") || name.startsWith("dev.koi.etcd.")) {
        throw new ClassNotFoundException(name);
      }
      return Class.forName(name, false, EtcdModule.class.getClassLoader());
    }
  }
}
