package dev.koi.node.admin;

import dev.koi.node.base.Jobs;
import dev.koi.node.port.Job;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Answers a handler's requests with the results of jobs, of which only a few may run at once. */
public final class JobReplies {

  private final Jobs jobs;
  private final int limit;
  private final String overloaded;
  private final List<Reply> waiting = new ArrayList<>();

  /** {@code overloaded} is the refusal of a request beyond the limit. */
  public JobReplies(Jobs jobs, int limit, String overloaded) {
    this.jobs = jobs;
    this.limit = limit;
    this.overloaded = overloaded;
  }

  public <R> void answer(Reply reply, Consumer<Job<R>> work, Function<R, Response> response) {
    if (waiting.size() >= limit) {
      reply.with(Response.refused(Refusal.OVERLOADED, overloaded));
      return;
    }
    jobs.run(
        work,
        (result, now) -> {
          if (waiting.remove(reply)) {
            reply.attempt(() -> reply.with(response.apply(result)));
          }
        });
    waiting.add(reply);
  }

  public void close(Response why) {
    waiting.forEach(reply -> reply.with(why));
    waiting.clear();
  }
}
