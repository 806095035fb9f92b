package dev.koi.node.port;

import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.Finding;
import dev.koi.core.runner.Ending;
import dev.koi.core.runner.PackageParameters;
import dev.koi.core.runner.ScriptDigests;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.services.definition.Redaction;
import dev.koi.wire.api.Request;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the world tells the loop. */
public sealed interface Event {

  /** The moment that {@code Daemon.nextWake} named has come, or another reason to look. */
  record Tick() implements Event {}

  /** A datagram came in. */
  @SuppressWarnings("ArrayRecordComponent") // read once, never compared: a copy would cost for nothing
  record Arrived(InetSocketAddress from, byte[] datagram) implements Event {}

  /** A save is on disk. */
  record Saved(long ticket) implements Event {}

  /** A save is not on disk, and may be half there. */
  record SaveFailed(long ticket, String why) implements Event {}

  /** What became of something that was asked of the journal. */
  record Kept(Ledger.Word word) implements Event {}

  /** What came of a request to etcd, or of a watch. */
  record FromEtcd(long ticket, Etcd.Reply reply) implements Event {}

  /** A script ended; its background children may go on. */
  record Ended(long launch, Ending.Report report) implements Event {}

  /** A script that runs has reported other progress than before. */
  record Progressed(long launch, String text) implements Event {}

  /** A disk stalls while this check of a template runs. */
  record DiskStalled(long launch) implements Event {}

  /** Which of the surveyed scripts' sessions still have a process. */
  record Surveyed(long ticket, Set<Long> alive) implements Event {

    public Surveyed {
      alive = Set.copyOf(alive);
    }
  }

  /**
   * What begins and watches the scripts died. Every launch that ran was ended as not begun before
   * this came; what it left behind can still be surveyed and killed.
   *
   * @param why also says why there is no other yet, if there is none: until then no script can run
   */
  record LauncherLost(String why) implements Event {}

  /** A guard says something. */
  record Guarded(GuardWord word) implements Event {}

  /** Whether anyone is left in the trees that were asked about. */
  record Left(long ticket, boolean anyone) implements Event {}

  /** What came of a look into a group's folder. */
  sealed interface Look extends Event {
    GroupName group();
  }

  /** What it holds now, and what in it is wrong. */
  record Found(
      GroupName group,
      List<ServiceSpec> services,
      List<String> complaints,
      List<ServiceProblem> problems,
      List<ServiceDigest> digests,
      Redaction secretFiles,
      List<ServiceSpec> copiesOfRemoved)
      implements Look {

    public Found {
      services = List.copyOf(services);
      complaints = List.copyOf(complaints);
      problems = List.copyOf(problems);
      digests = List.copyOf(digests);
      copiesOfRemoved = List.copyOf(copiesOfRemoved);
    }

    /** Of services without secret files. */
    public Found(
        GroupName group,
        List<ServiceSpec> services,
        List<String> complaints,
        List<ServiceProblem> problems,
        List<ServiceDigest> digests) {
      this(group, services, complaints, problems, digests, Redaction.NONE, List.of());
    }

    /** Of services that are nothing but their action scripts. */
    public Found(
        GroupName group, List<ServiceSpec> services, List<String> complaints, List<ServiceProblem> problems) {
      this(group, services, complaints, problems, services.stream().map(ScriptDigests::ofService).toList());
    }

    /** The same with other lines for the log. */
    public Found withComplaints(List<String> other) {
      return new Found(group, services, other, problems, digests, secretFiles, copiesOfRemoved);
    }
  }

  /**
   * It could not be read, which says nothing of what it holds.
   *
   * @param missing the folder does not exist
   */
  record Unread(GroupName group, String why, boolean missing) implements Look {
  }

  /**
   * What a host name means now.
   *
   * @param why it could not be found out, null if it was; then there is at least one address
   */
  record Resolved(String host, List<InetAddress> addresses, @Nullable String why)
      implements Event {

    public Resolved {
      addresses = List.copyOf(addresses);
    }
  }

  /**
   * On which interfaces the multicast groups are joined now.
   *
   * @param joined for people, one text for each group
   * @param complaints where a group is not joined though it was asked for, and why
   */
  record Joined(List<String> joined, List<String> complaints) implements Event {

    public Joined {
      joined = List.copyOf(joined);
      complaints = List.copyOf(complaints);
    }
  }

  /** The watch of the files has ended a round. It says so every 30 s. */
  record FilesChecked() implements Event {}

  /** The files and folders that the daemon needs and has lost; replaces the list before. */
  record ResourcesChecked(List<Finding> lost) implements Event {

    public ResourcesChecked {
      lost = List.copyOf(lost);
    }
  }

  /** Someone asked on the local socket. */
  record Asked(long connection, Request request) implements Event {}

  /** The connection of an earlier question is gone. */
  record HungUp(long connection) implements Event {}

  /** Someone at the machine wants the configuration to be read again. */
  record Reload(String why) implements Event {}

  /**
   * What the control script of a package says about itself; see {@link Folders#readPackage}.
   *
   * @param parameters null if they could not be read
   * @param why they could not, as a clause; else empty
   * @param missing there is no such script on this node
   */
  record PackageRead(
      long ticket, GroupName group, @Nullable PackageParameters parameters, String why, boolean missing)
      implements Event {}

  /** The configuration was read again. */
  record Reread(long ticket, dev.koi.node.port.Reread what) implements Event {}

  /** What came of the orders to {@link Sockets}. */
  record FromSockets(Sockets.Result result) implements Event {}

  /**
   * A {@link Job} has a result.
   *
   * @param fault the unexpected exception for which the result stands; null if there was none
   */
  record JobEnded(long ticket, Object result, @Nullable Throwable fault) implements Event {}

  /** The successor of {@link Handovers#start} is ready, or else {@code failure} says why not. */
  record Successor(long ticket, @Nullable String failure) implements Event {}

  /** Stop in good order: demote, stop, say farewell. */
  record Stop(String why) implements Event {}
}
