package dev.koi.node.quorum.etcd;

import dev.koi.node.port.Etcd.Reply;
import dev.koi.node.port.Etcd.Request;
import java.time.Duration;
import java.util.function.LongConsumer;

/** The etcd lease of the leader key. It only decides when others stand for election. */
final class LeaderLease {

  private LeaderLease() {}

  /**
   * Creates a lease and renews it until the task is cancelled; {@code lost} runs if either fails
   * for good.
   */
  static void hold(EtcdClient.Task task, Duration ttl, LongConsumer granted, Runnable lost) {
    task.send(
        new Request.Grant(ttl.toSeconds()),
        EntryWriter.TIMEOUT,
        reply -> {
          if (reply instanceof Reply.Leased leased) {
            renew(task, leased.lease(), ttl, lost);
            granted.accept(leased.lease());
          } else {
            lost.run();
          }
        });
  }

  /** A renewal does not wait for the one before, which may have gone to a member that hangs. */
  private static void renew(EtcdClient.Task task, long lease, Duration ttl, Runnable lost) {
    task.after(
        ttl.dividedBy(4),
        () -> {
          renew(task, lease, ttl, lost);
          task.send(
              new Request.KeepAlive(lease),
              ttl.dividedBy(2),
              reply -> {
                if (reply instanceof Reply.Leased leased && leased.ttlSeconds() <= 0) {
                  lost.run();
                }
              });
        });
  }
}
