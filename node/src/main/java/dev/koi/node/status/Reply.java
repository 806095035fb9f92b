package dev.koi.node.status;

import dev.koi.wire.api.Response;

/** Who waits for what becomes of a request; told once. */
public interface Reply {

  void with(Response response);

  /**
   * It is to be asked again, perhaps of someone else: another node leads by now, or will soon. Whatever
   * this node began may still happen; that it happens once is the request's to see to.
   */
  void again();

  /**
   * Runs work for this request. If the request only reads, an exception in it fails the request; otherwise
   * it ends the daemon. Use it for each part of the work that follows in a later event.
   */
  default void attempt(Runnable work) {
    work.run();
  }
}
