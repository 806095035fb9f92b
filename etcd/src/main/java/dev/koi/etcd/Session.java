package dev.koi.etcd;

import dev.koi.node.port.Etcd.Reply;
import dev.koi.node.port.Etcd.Request;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Deadline;
import java.util.function.Consumer;

/** The client for one set of endpoints and credentials. */
sealed interface Session permits EtcdSession, RefusingSession {

  void send(Request request, Deadline deadline, Consumer<Reply> replies);

  void watch(long ticket, WatchRequest request, Consumer<Reply> replies);

  void cancelWatch(long ticket);

  /** Watches fail; requests that are under way may finish. */
  void close();
}
