package dev.koi.config.join;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.core.join.NodeRole;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node answers to a {@link JoinRequest}. */
public sealed interface JoinAnswer {

  /**
   * All that the joiner needs for its koi.conf.
   *
   * @param keyFile its text; null if the cluster uses a password
   * @param notes for the person who joins the node
   * @param allowsDistant whether the feature level keeps a distant node from getting a vote
   * @param formerRole of the lost node that the joiner replaces; null if none is known
   * @param port with which the joiner was admitted; null: that of its request
   */
  record Granted(
      int clusterId,
      @Nullable String keyFile,
      @Nullable String password,
      List<Endpoint> transport,
      List<NodeName> electors,
      String profile,
      List<String> notes,
      Tiebreak tiebreak,
      boolean allowsDistant,
      @Nullable NodeRole formerRole,
      @Nullable Integer port)
      implements JoinAnswer {

    public Granted {
      transport = List.copyOf(transport);
      electors = List.copyOf(electors);
      notes = List.copyOf(notes);
    }

    /** The notes but the one about section {@code fence}, which a witness does not need. */
    public List<String> witnessNotes() {
      return notes.stream().filter(note -> !note.contains("fence section")).toList();
    }

    /** Whether the leader has a section {@code fence}. */
    public boolean hasFence() {
      return !witnessNotes().equals(notes);
    }

    /** Without the secrets, which belong in no log. */
    @Override
    public String toString() {
      return "Granted[" + clusterId + ", " + transport + "]";
    }
  }

  record Refused(String why) implements JoinAnswer {}

  /**
   * Not now, or not here. {@code leader} has the addresses of the leader, if another node leads.
   */
  record Retry(String why, List<Endpoint> leader) implements JoinAnswer {

    public Retry {
      leader = List.copyOf(leader);
    }
  }

  /** The node cannot verify the token. This is the one answer that is not authenticated. */
  record UnknownToken() implements JoinAnswer {}
}
