package dev.koi.node.admin;

import dev.koi.node.base.ReadFaults;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Response;
import java.util.function.Function;

/** The reply to a request that only reads. An exception in its work fails that request alone. */
final class ReadReply implements Reply {

  private final Reply caller;
  private final ReadFaults faults;
  private final String what;
  private final Function<String, Response> failure;
  private boolean told;

  ReadReply(Reply caller, ReadFaults faults, String what, Function<String, Response> failure) {
    this.caller = caller;
    this.faults = faults;
    this.what = what;
    this.failure = failure;
  }

  @Override
  public void with(Response response) {
    if (!told) {
      told = true;
      caller.with(response);
    }
  }

  @Override
  public void again() {
    if (!told) {
      told = true;
      caller.again();
    }
  }

  @Override
  public void attempt(Runnable work) {
    faults.run(what, work, text -> with(failure.apply(text)));
  }
}
