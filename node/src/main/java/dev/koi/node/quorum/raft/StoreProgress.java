package dev.koi.node.quorum.raft;

import dev.koi.core.name.MemberId;
import dev.koi.core.problem.Finding;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.raft.RaftState;
import dev.koi.core.status.Stall;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds a store that does not commit. Heartbeats and lease renewals need no disk and fit any path,
 * so a cluster can look healthy while the grant of the next failover would never be committed.
 */
public final class StoreProgress {

  /** A healthy disk may take a second, and a lost message is repeated well within this time. */
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final String FOR_LONG = "for more than " + LIMIT.toSeconds() + " s";

  private Stall disk = Stall.NONE;
  private Stall commit = Stall.NONE;
  private Map<MemberId, Stall> followers = Map.of();

  /**
   * Takes a sample.
   *
   * @param patience a follower that is silent for longer is reported as not heard, not as stalled
   */
  public void observe(@Nullable Member member, Duration patience, Moment now) {
    if (member == null || member.failure() != null) {
      disk = Stall.NONE;
      commit = Stall.NONE;
      followers = Map.of();
      return;
    }
    RaftState raft = member.raft();
    disk = disk.observe(raft.durable(), raft.last(), now);
    commit = raft.leads() ? commit.observe(raft.commit(), raft.last(), now) : Stall.NONE;
    Map<MemberId, Stall> next = new TreeMap<>();
    for (MemberId voter : raft.members().voters()) {
      RaftState.Follower follower = raft.follower(voter, now);
      if (follower != null && follower.answered() && follower.silent().compareTo(patience) <= 0) {
        next.put(
            voter,
            followers.getOrDefault(voter, Stall.NONE).observe(follower.match(), raft.last(), now));
      }
    }
    followers = next;
  }

  boolean isDiskStalled(Moment now) {
    return disk.exceeds(LIMIT, now);
  }

  public List<Finding> findings(Moment now) {
    List<Finding> findings = new ArrayList<>();
    if (commit.exceeds(LIMIT, now)) {
      findings.add(
          ProblemKind.STORE_COMMIT_STALLED.of(
              "The store cannot commit: entries have been pending "
                  + FOR_LONG
                  + ", so writes and failovers are blocked",
              "run `koi member list` to see which members are behind, then check their disks and"
                  + " the network"));
    }
    if (isDiskStalled(now)) {
      findings.add(
          ProblemKind.STORE_DISK_STALLED.of(
              "The disk of the store has not completed a write " + FOR_LONG,
              "check the disk of node.state_dir on this node, and `dmesg`"));
    }
    followers.forEach((voter, stall) -> {
      if (stall.exceeds(LIMIT, now)) {
        findings.add(
            ProblemKind.STORE_MEMBER_FAILED
                .of(
                    "Store member "
                        + voter.name()
                        + " answers heartbeats but has stored no new entry "
                        + FOR_LONG,
                    "check the disk of "
                        + voter.name()
                        + ", and whether large packets reach it (path MTU)")
                .about(voter.name()));
      }
    });
    return findings;
  }
}
