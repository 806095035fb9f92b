package dev.koi.node.events;

import dev.koi.core.event.Noteworthy;
import dev.koi.core.failover.EventDetails;
import dev.koi.core.message.Happening;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.ElectorReason;
import dev.koi.core.reason.English;
import dev.koi.core.reason.RaftReason;
import dev.koi.core.reason.Reason;
import dev.koi.node.port.Journal;
import dev.koi.node.port.Journal.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes reasons down, each once: a group that waits is decided on a hundred times a second, and is
 * worth a line only when what it waits for is another thing.
 */
public final class Diary {

  private final Journal journal;
  private final Function<NodeId, NodeName> names;
  private final Consumer<Happening> story;
  private final Map<GroupName, Class<?>> waitingFor = new HashMap<>();
  private final Set<RaftReason.VoteRefused> objections = new HashSet<>();
  private final ScriptRuns scripts = new ScriptRuns();
  private @Nullable Duration silence;

  /** Into the journal; what is noteworthy is part of the story too. */
  public Diary(Journal journal, Function<NodeId, NodeName> names, Consumer<Happening> story) {
    this.journal = journal;
    this.names = names;
    this.story = story;
  }

  /** Where the workers note their scripts. */
  public ScriptRuns scripts() {
    return scripts;
  }

  public void note(Reason reason) {
    note(reason, null);
  }

  /** A reason of a group's runner, which does not say itself which group it is. */
  public void note(Reason reason, @Nullable GroupName group) {
    write(reason, group, names);
  }

  /** A reason about one node, which this daemon may never have heard. */
  public void noteAbout(NodeName node, Reason reason) {
    write(reason, null, _ -> node);
  }

  private void write(Reason reason, @Nullable GroupName group, Function<NodeId, NodeName> naming) {
    if (reason instanceof ElectorReason.Waiting waiting) {
      Class<?> obstacle = waiting.obstacle().getClass();
      if (obstacle.equals(waitingFor.put(waiting.group(), obstacle))) {
        return;
      }
    } else if (reason instanceof ElectorReason other) {
      waitingFor.remove(other.group());
    }
    if (reason instanceof RaftReason raft && !isNews(raft)) {
      return;
    }
    String text = English.of(reason, id -> naming.apply(id).text());
    boolean named = group != null && !group.equals(GroupName.DEFAULT);
    journal.say(LogLevels.of(reason), named ? group + ": " + text : text);
    Happening happening = Noteworthy.of(reason, group, naming);
    if (happening != null) {
      story.accept(happening.with(EventDetails.of(reason)));
    }
  }

  /**
   * A member that is cut off asks for an election three times a second, and others refuse it each time: told
   * when it has gone on for twice as long as when it was told last.
   */
  private boolean isNews(RaftReason reason) {
    return switch (reason) {
      case RaftReason.NobodyLeads n -> {
        boolean news = silence == null || n.silence().compareTo(silence.multipliedBy(2)) >= 0;
        silence = news ? n.silence() : silence;
        yield news;
      }
      case RaftReason.VoteRefused v -> objections.add(v);
      case RaftReason.Follows _, RaftReason.Won _, RaftReason.WonInEtcd _ -> {
        silence = null;
        objections.clear();
        yield true;
      }
      case RaftReason.Stands _, RaftReason.Bidden _, RaftReason.Succeeds _ -> true;
      case RaftReason.LaterTerm _, RaftReason.VoteGiven _ -> true;
      case RaftReason.QuorumLost _, RaftReason.HandsOver _, RaftReason.HandoverFailed _ -> true;
      case RaftReason.Diverged _, RaftReason.SnapshotBegun _, RaftReason.SnapshotInstalled _ -> true;
      case RaftReason.MembersChanged _, RaftReason.MembersVoided _, RaftReason.Removed _ -> true;
      case RaftReason.DiskFailed _, RaftReason.Forgot _ -> true;
      case RaftReason.TiebreakChanged _, RaftReason.ContinuesAlone _ -> true;
    };
  }

  public void warn(String text) {
    journal.say(Level.WARN, text);
  }

  public void info(String text) {
    journal.say(Level.INFO, text);
  }

  public void error(String text) {
    journal.say(Level.ERROR, text);
  }
}
