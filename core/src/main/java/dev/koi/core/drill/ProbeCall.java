package dev.koi.core.drill;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One step of the probes of a group's services, as docs/reference/probes.md describes it.
 *
 * @param address empty for a step that uses none
 * @param number of the test write; the epoch for a step of {@code prepare}
 * @param subject the fault for {@code ALLOW}, the standby for {@code REACH}, the master for a step
 *     of {@code prepare} and for a {@code USE} of its own address; else empty
 */
public record ProbeCall(
    GroupName group,
    List<Service> services,
    Step step,
    String address,
    String series,
    long number,
    String subject) {

  /** A service, which may have no probe. */
  public record Service(ServiceName name, String folder, ServiceOptions options) {}

  /** What is asked. */
  public enum Step {
    USE,
    /** A database uses its master through the pooler at the address, whose port is the number. */
    POOLER,
    SETUP,
    ALLOW,
    /** As {@code ALLOW}, for the move back after a failure or a stop. */
    ALLOW_RETURN,
    INSPECT,
    REACH,
    /** The same without a drill, for the proof. Only a template is asked. */
    ROUTINE_REACH,
    COUNT,
    /** The script {@code copy} checks that it could restore the latest backup. */
    CHECK,
    /** It does so, and checks the result. */
    VERIFY,
    /** The script {@code prepare} says whether this standby could serve within seconds. */
    SUCCESSOR,
    /** The same without a move, for the proof. It does not judge a backlog. */
    ROUTINE,
    /** It does the master's part of a planned move. */
    MASTER,
    /** It undoes that part, because the group stays. */
    CANCEL,
    /** It lets the clients go on that any master has paused. */
    RESUME;

    /** As a script is told. */
    public String word() {
      Step routine = this == ROUTINE ? SUCCESSOR : this == ROUTINE_REACH ? REACH : this;
      Step told = asksConsent() ? ALLOW : routine;
      return told.name().toLowerCase(Locale.ROOT);
    }

    public boolean prepares() {
      return checksSuccessor() || this == MASTER || this == CANCEL || this == RESUME;
    }

    public boolean checksSuccessor() {
      return this == SUCCESSOR || this == ROUTINE;
    }

    public boolean asksConsent() {
      return this == ALLOW || this == ALLOW_RETURN;
    }
  }

  /**
   * What came of a call.
   *
   * @param failure null if it has succeeded
   * @param probed whether any service had something to run
   * @param written whether a test write was acknowledged
   * @param found the least number of entries that a service has counted; null if none has
   * @param awaited what a move should wait for, as a probe or {@code prepare} has named it
   * @param failed the service that the failure is of; null if that is not known
   * @param unprobed why a service that has a probe cannot be probed; null if none says so
   * @param unchecked whether the failure is that of the check, which could not run
   */
  public record Result(
      @Nullable String failure,
      boolean probed,
      boolean written,
      @Nullable Long found,
      @Nullable String newestCommit,
      List<String> awaited,
      @Nullable ServiceName failed,
      @Nullable String unprobed,
      boolean unchecked) {

    public Result {
      awaited = List.copyOf(awaited);
    }

    /** Of one service. */
    public Result(
        @Nullable String failure,
        boolean probed,
        boolean written,
        @Nullable Long found,
        @Nullable String newestCommit,
        List<String> awaited) {
      this(failure, probed, written, found, newestCommit, awaited, null, null, false);
    }

    /** Of a call that names nothing to wait for. */
    public Result(
        @Nullable String failure,
        boolean probed,
        boolean written,
        @Nullable Long found,
        @Nullable String newestCommit) {
      this(failure, probed, written, found, newestCommit, List.of());
    }

    /** Attributes the failure, if there is one. */
    public Result of(ServiceName service) {
      return failure == null
          ? this
          : new Result(
              failure, probed, written, found, newestCommit, awaited, service, unprobed, unchecked);
    }

    public Result withUnprobed(@Nullable String why) {
      return new Result(
          failure, probed, written, found, newestCommit, awaited, failed, why, unchecked);
    }

    public Result withUnchecked(boolean is) {
      return new Result(
          failure, probed, written, found, newestCommit, awaited, failed, unprobed, is);
    }

    public static Result waiting(String what) {
      return new Result(null, true, false, null, null, List.of(what));
    }

    public static Result failed(String why) {
      return new Result(why, true, false, null, null);
    }
  }

  public ProbeCall {
    services = List.copyOf(services);
  }

  /**
   * For a step on the service of this node. It gets the clients' address if that is a fixed one.
   */
  public static ProbeCall local(
      GroupName group, List<Service> services, Step step, String series, String subject) {
    String address = Objects.requireNonNullElse(addressOf(services), "");
    return new ProbeCall(group, services, step, address, series, 0, subject);
  }

  /** The address that clients use; null if that is the master's own. */
  public static @Nullable String addressOf(List<Service> services) {
    return addressesOf(services, List.of()).stream().findFirst().orElse(null);
  }

  /**
   * The {@code probe_address}, or else all virtual IPs. A master at another site has its own, which
   * are among the {@code resources} that it reports.
   */
  public static List<String> addressesOf(List<Service> services, Collection<String> resources) {
    List<VipAddress> own = new ArrayList<>();
    for (Service each : services) {
      String named = each.options().probing().address();
      if (named != null) {
        return List.of(named);
      }
      if (each.options().type() instanceof ServiceType.Vip vip) {
        own.addAll(vip.addresses());
      }
    }
    List<String> ofMaster =
        resources.stream()
            .map(Leftover::named)
            .filter(each -> each.kind() == Leftover.Kind.ADDRESS)
            .map(Leftover::key)
            .toList();
    boolean differs =
        !own.isEmpty()
            && !ofMaster.isEmpty()
            && own.stream().noneMatch(each -> ofMaster.contains(each.key()));
    return differs ? ofMaster : own.stream().map(VipAddress::address).toList();
  }
}
