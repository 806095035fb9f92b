package dev.koi.node.real;

import dev.koi.config.EtcdConfig;
import dev.koi.node.port.Etcd;
import java.time.Duration;

/** A client with real connections, which {@link EtcdModule} supplies. */
public interface EtcdClient extends Etcd, AutoCloseable {

  /** Takes up other endpoints or credentials. Returns at once. */
  void configure(EtcdConfig config);

  /**
   * Waits until the first attempt to connect and log in has ended, either way; false if it has not.
   */
  boolean awaitFirstAttempt(Duration limit) throws InterruptedException;

  /** No reply follows. */
  @Override
  void close();
}
