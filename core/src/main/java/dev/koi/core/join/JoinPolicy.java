package dev.koi.core.join;

import dev.koi.core.name.NodeName;
import java.util.List;
import java.util.Set;

/** Decides whether the bearer of an authentic token may join. */
public final class JoinPolicy {

  private JoinPolicy() {}

  /**
   * Who asks.
   *
   * @param attempt the hash of its random id, which stays the same when it asks again
   * @param replace whether it says that it takes the place of a lost node of its name
   */
  public record Applicant(
      JoinedNode node, String tokenHash, String attempt, long expiresSeconds, boolean replace) {}

  /**
   * What the leader knows.
   *
   * @param running the nodes that are heard, the leader among them
   * @param addresses where nodes are heard
   */
  public record Cluster(
      JoinRecords records, Set<NodeName> members, Set<NodeName> running, Set<String> addresses) {

    boolean knows(NodeName name) {
      return records.node(name) != null || members.contains(name);
    }
  }

  public sealed interface Verdict {

    /** The token is to be spent and the node recorded. */
    record Admit() implements Verdict {}

    /** Both are done already; the joiner did not get the answer. */
    record Repeat() implements Verdict {}

    record Expired() implements Verdict {}

    record Used(NodeName by) implements Verdict {}

    record NameRunning() implements Verdict {}

    /** A node of this name belongs to the cluster, and is not heard. */
    record NameKnown() implements Verdict {}

    record AddressTaken() implements Verdict {}
  }

  /**
   * The silent members that an applicant may have meant to replace, if the cluster knows no node of
   * its own name. Empty otherwise.
   */
  public static List<NodeName> meantToReplace(Applicant applicant, Cluster cluster) {
    if (!applicant.replace() || cluster.knows(applicant.node().name())) {
      return List.of();
    }
    return cluster.members().stream()
        .filter(name -> !cluster.running().contains(name))
        .sorted()
        .toList();
  }

  public static Verdict decide(Applicant applicant, Cluster cluster, long nowSeconds) {
    JoinedNode node = applicant.node();
    JoinRecords.Use use = cluster.records().use(applicant.tokenHash());
    if (use != null && !use.equals(new JoinRecords.Use(node.name(), applicant.attempt()))) {
      return new Verdict.Used(use.name());
    }
    if (nowSeconds >= applicant.expiresSeconds()) {
      return new Verdict.Expired();
    }
    JoinedNode recorded = cluster.records().node(node.name());
    if (use != null && node.equals(recorded)) {
      return new Verdict.Repeat();
    }
    if (cluster.running().contains(node.name())) {
      return new Verdict.NameRunning();
    }
    if (cluster.addresses().contains(node.address())) {
      return new Verdict.AddressTaken();
    }
    boolean reinstalled = recorded != null && recorded.address().equals(node.address());
    return cluster.knows(node.name()) && use == null && !reinstalled && !applicant.replace()
        ? new Verdict.NameKnown()
        : new Verdict.Admit();
  }
}
