package dev.koi.etcd;

import dev.koi.core.etcd.EtcdFailure;
import dev.koi.node.port.Etcd.Reply;
import dev.koi.node.port.Etcd.Request;
import io.etcd.jetcd.api.WatchRequest;
import io.grpc.Deadline;
import java.util.function.Consumer;

/**
 * While the credentials cannot be used, each request fails with the reason, so that status shows
 * it.
 */
record RefusingSession(EtcdFailure failure) implements Session {

  @Override
  public void send(Request request, Deadline deadline, Consumer<Reply> replies) {
    replies.accept(new Reply.Failed(failure));
  }

  @Override
  public void watch(long ticket, WatchRequest request, Consumer<Reply> replies) {
    replies.accept(new Reply.Failed(failure));
  }

  @Override
  public void cancelWatch(long ticket) {}

  @Override
  public void close() {}
}
