package dev.koi.node.admin;

import dev.koi.core.heard.Heard;
import dev.koi.core.time.Moment;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Request;

/** Answers {@code koi member ...} on the leader, in the way of its backend. */
interface MemberCommands {

  void ask(Request request, Heard heard, Moment now, Reply reply);

  /** Answers a transfer that has ended. */
  void step(Moment now);
}
