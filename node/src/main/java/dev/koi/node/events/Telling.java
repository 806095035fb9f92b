package dev.koi.node.events;

import dev.koi.core.heard.Peer;
import dev.koi.core.message.Message.NewsSeen;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Post;
import dev.koi.node.base.Self;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells every elector what happened here, at once and until it has seen it: so the last words of a node
 * outlive it.
 */
public final class Telling {

  private static final Duration AGAIN = Duration.ofMillis(250);

  private final Self self;
  private final Post post;
  private final Chronicle chronicle;
  private final Map<NodeId, Sent> electors = new HashMap<>();

  /**
   * What an elector was told last.
   *
   * @param start of its run: another one has forgotten everything
   * @param seen up to which number it has all
   * @param last the number that was the last one here then
   */
  private record Sent(long start, long seen, long last, Moment at) {

    private boolean isDue(long latest, Moment now) {
      boolean full = last - seen >= Chronicle.MOST_AT_ONCE; // another message would say the same
      return (last < latest && !full) || now.since(at).compareTo(AGAIN) >= 0;
    }
  }

  public Telling(Self self, Post post, Chronicle chronicle) {
    this.self = self;
    this.post = post;
    this.chronicle = chronicle;
  }

  public void step(List<Peer> fresh, Moment now) {
    long last = chronicle.last();
    for (Peer peer : fresh) {
      long start = peer.card().incarnation().start();
      Sent before = electors.get(peer.id());
      if (before == null || before.start() != start) {
        before = new Sent(start, 0, 0, now);
      }
      if (!peer.id().equals(self.id()) && before.seen() < last && before.isDue(last, now)) {
        electors.put(peer.id(), new Sent(start, before.seen(), last, now));
        post.toBehindLeases(peer.id(), chronicle.after(before.seen()), now);
      }
    }
  }

  /** Whether one of these electors has not seen all that it was sent. */
  public boolean isPending(List<Peer> fresh) {
    for (Peer peer : fresh) {
      Sent sent = electors.get(peer.id());
      if (sent != null && sent.seen() < chronicle.last()) {
        return true;
      }
    }
    return false;
  }

  public void seen(NodeId by, NewsSeen word, Moment now) {
    Sent before = electors.get(by);
    boolean mine = word.start() == self.incarnation().start();
    if (before != null && mine && word.last() > before.seen()) {
      // What did not fit into the last message follows at once, one message for each answer.
      long last = chronicle.last();
      boolean more = before.last() - before.seen() >= Chronicle.MOST_AT_ONCE && word.last() < last;
      electors.put(
          by, new Sent(before.start(), word.last(), more ? last : word.last(), more ? now : before.at()));
      if (more) {
        post.toBehindLeases(by, chronicle.after(word.last()), now);
      }
    }
  }
}
