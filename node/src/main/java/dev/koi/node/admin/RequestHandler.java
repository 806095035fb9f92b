package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Answers some commands. The {@link RequestRouter} calls it on the node that is to answer: for a
 * command that is answered by {@link Command.AnsweredBy#NODE} the named or asked node, for another
 * order the leader while it has a quorum, and for another read the leader. A forwarded order is
 * handled once, however often it is repeated.
 */
public interface RequestHandler extends Component {

  Set<Command> commands();

  /**
   * Replies once, now or in a later {@link #step}.
   *
   * @param deadline when to reply at the latest, done or not
   * @throws MalformedResponse if the argument cannot be read; the router refuses the request
   */
  void handle(Request request, Moment deadline, Moment now, Reply reply) throws MalformedResponse;

  /** Whether its work for this command changes no state, so that the daemon may survive a fault. */
  default boolean onlyReads(Command command) {
    return !command.changesTheCluster();
  }

  /**
   * False if the handler may overrun the deadline: the router then answers a local caller itself.
   */
  default boolean keepsDeadline() {
    return true;
  }

  /**
   * What this node can answer by itself when the leader did not answer in time; null if nothing.
   */
  default @Nullable Response withoutLeader(Request request, Moment now) {
    return null;
  }

  /** Whether this node answers a request that is usually the leader's. */
  default boolean answersWithoutLeader(Request request, Moment now) {
    return false;
  }

  /** The line that another node answered, with what only this node can add. */
  default String complete(Request request, String answer, Moment now) {
    return answer;
  }
}
