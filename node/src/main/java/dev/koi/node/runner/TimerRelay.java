package dev.koi.node.runner;

import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message;
import dev.koi.core.name.GroupName;
import dev.koi.core.runner.TimerStamps;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Request;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Sends the last runs of timers by way of the electors, which all runners hear. Nobody waits for an
 * answer: each elector relays them, and the master's next check repeats them.
 */
public final class TimerRelay {

  private TimerRelay() {}

  static void announce(
      GroupName group, TimerStamps stamps, List<Peer> electors, Post post, Moment now) {
    String runs = stamps.takeAnnouncement();
    if (runs != null) {
      Request request =
          Request.ofGroup(Command.TIMER_RUNS, group.text(), null).with(runs, Duration.ZERO);
      electors.forEach(elector -> send(request, elector, post, now));
    }
  }

  /** Each copy names its receiver, which therefore does not pass it on again. */
  public static void relay(Request request, Collection<Peer> runners, Post post, Moment now) {
    runners.forEach(runner -> send(request.aboutNode(runner.id().toString()), runner, post, now));
  }

  private static void send(Request request, Peer to, Post post, Moment now) {
    if (to.card().supports(FeatureLevel.TIMER_STAMPS)) {
      post.to(to.id(), new Message.Ask(0, ApiJson.write(request)), now);
    }
  }
}
