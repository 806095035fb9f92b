package dev.koi.wire.api;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ZoneName;
import io.avaje.jsonb.Json;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One question or order.
 *
 * @param version of this format: {@value #VERSION}. An order that is limited to a named group, and
 *     maintenance of one group or node, is written with {@value #SCOPED_VERSION} and read with either: a
 *     daemon of feature level 1 would ignore the limit and act on everything, and it refuses that version
 * @param node a name or a UUID, for the commands that take one
 * @param group null: {@code default} for the orders about one group, all groups for the other commands
 * @param reason why, for the log; at most {@value #LONGEST_REASON} characters
 * @param force overrides safety, nothing else
 * @param noWait answer as soon as the order is accepted
 * @param timeoutMillis how long the answer may wait for the order to be done, a day at most; 0: the
 *     daemon's own bound (the scripts' budget + 10 s). Of events: for something new to tell; 0: not at all
 * @param on for the commands that switch something: on or off; null for all others
 * @param kv for the commands about the store: what about which key; null for all others
 * @param events for {@link Command#EVENTS}: which; null: the latest ones, and for all others
 * @param by who asks, for the log. The daemon that is asked writes it, whatever stood there
 * @param forMillis for maintenance: when it ends by itself; 0: it does not
 * @param summary for a status of many groups: omit the candidates, and the services that are well and idle.
 *     For local: list only the nodes that are heard here
 * @param page the {@link PageView#next} of an answer to the same request; null: the answer from its start
 * @param acceptDataLoss for promote, move and elect: the next master may lack acknowledged writes
 * @param argument of a {@link Command#isStep step}; null for all other commands
 * @param explain for failovers and simulate; null for all others
 * @param zone in place of a node, for the commands that can act on all nodes of a zone
 */
@Json
public record Request(
    int version,
    Command command,
    @Nullable String node,
    @Nullable String group,
    @Nullable String reason,
    boolean force,
    boolean noWait,
    long timeoutMillis,
    @Nullable Boolean on,
    @Nullable KvRequest kv,
    @Nullable EventsRequest events,
    @Nullable String by,
    long forMillis,
    boolean summary,
    @Nullable String page,
    boolean acceptDataLoss,
    @Nullable String argument,
    @Nullable ExplainRequest explain,
    @Nullable String zone) {

  public static final int VERSION = 1;
  public static final int SCOPED_VERSION = 2;
  public static final long LONGEST_MAINTENANCE_MILLIS = Duration.ofDays(365).toMillis();
  public static final int LONGEST_REASON = 1_000;
  public static final long LONGEST_TIMEOUT_MILLIS = 86_400_000;

  /** How long a daemon keeps a question for what is new; then it says that nothing is. */
  public static final Duration LONGEST_WATCH = Duration.ofSeconds(10);

  /**
   * A request that makes sense as far as it can be said without a cluster.
   *
   * @throws IllegalArgumentException if it does not; the message is one sentence for a person
   */
  public Request {
    boolean scoped = command != null && isScoped(command, node, group);
    if (!scoped || version != SCOPED_VERSION) {
      Checks.version(version, VERSION);
    }
    version = scoped ? SCOPED_VERSION : VERSION;
    Checks.present(command, "command");
    if (group == null && command.needsGroup()) {
      throw new IllegalArgumentException(command.word() + " needs the name of a group");
    }
    if (command == Command.MAINTENANCE && node != null && group != null) {
      throw new IllegalArgumentException("maintenance takes --group or --node, not both");
    }
    Checks.range(forMillis, 0, LONGEST_MAINTENANCE_MILLIS, "forMillis");
    if (forMillis > 0 && !Boolean.TRUE.equals(on)) {
      throw new IllegalArgumentException("--for is for maintenance on");
    }
    if (zone != null) {
      checkZone(command, zone, node);
    } else if (node == null && command.needsNode()) {
      throw new IllegalArgumentException(command.word() + " needs a node: its name or UUID");
    }
    if (node != null && !NodeName.isLegal(node)) {
      throw new IllegalArgumentException(
          "node must be a name or a UUID (1 to 64 letters, digits, dots, dashes or underscores)");
    }
    if (command == Command.CONFIRM_DEAD && (reason == null || reason.isBlank())) {
      throw new IllegalArgumentException("confirm-dead needs a reason: how it is known");
    }
    if ((on != null) != command.switches()) {
      throw new IllegalArgumentException(
          command.word() + (on == null ? " needs on: true or false" : " takes no on"));
    }
    if ((kv != null) != command.isAboutKeys()) {
      throw new IllegalArgumentException(
          command.word() + (kv == null ? " needs kv, an object" : " takes no kv"));
    }
    if (kv != null) {
      KvFields.check(command, kv);
    }
    if (argument != null && !command.isStep()) {
      throw new IllegalArgumentException(command.word() + " takes no argument");
    }
    if (acceptDataLoss && !command.choosesMaster()) {
      throw new IllegalArgumentException(command.word() + " takes no acceptDataLoss");
    }
    if (events != null && command != Command.EVENTS) {
      throw new IllegalArgumentException(command.word() + " takes no events");
    }
    ExplainRequest.check(command, explain, node != null, group != null, zone != null);
    if (by != null && by.length() > LONGEST_REASON) {
      throw new IllegalArgumentException("by must have at most " + LONGEST_REASON + " characters");
    }
    if (group != null && !GroupName.isLegal(group)) {
      throw new IllegalArgumentException("group is not a group's name");
    }
    if (reason != null && reason.length() > LONGEST_REASON) {
      throw new IllegalArgumentException(
          "reason must have at most " + LONGEST_REASON + " characters");
    }
    Checks.range(timeoutMillis, 0, LONGEST_TIMEOUT_MILLIS, "timeoutMillis");
  }

  private static void checkZone(Command command, String zone, @Nullable String node) {
    if (command != Command.SIMULATE && command != Command.DRAIN && command != Command.UNDRAIN) {
      throw new IllegalArgumentException(command.word() + " takes no zone");
    }
    if (node != null) {
      throw new IllegalArgumentException(command.word() + " takes a node or a zone, not both");
    }
    if (!ZoneName.isLegal(zone)) {
      throw new IllegalArgumentException("zone must have " + ZoneName.SYNTAX);
    }
  }

  /** The command about a zone; {@code explain} is for a simulation. */
  public static Request ofZone(Command command, String zone, @Nullable ExplainRequest explain) {
    return new Request(
        VERSION, command, null, null, null, false, false, 0, null, null, null, null, 0, false, null, false,
        null, explain, zone);
  }

  /** A request that accepts no loss of data. */
  public Request(
      int version,
      Command command,
      @Nullable String node,
      @Nullable String group,
      @Nullable String reason,
      boolean force,
      boolean noWait,
      long timeoutMillis,
      @Nullable Boolean on,
      @Nullable KvRequest kv,
      @Nullable EventsRequest events,
      @Nullable String by,
      long forMillis,
      boolean summary,
      @Nullable String page) {
    this(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, by, forMillis,
        summary, page, false, null, null, null);
  }

  /** The same with {@code --accept-data-loss}. */
  public Request acceptingDataLoss() {
    return new Request(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, by, forMillis,
        summary, page, true, argument, explain, zone);
  }

  /** A request without a duration, for the whole answer. */
  public Request(
      int version,
      Command command,
      @Nullable String node,
      @Nullable String group,
      @Nullable String reason,
      boolean force,
      boolean noWait,
      long timeoutMillis,
      @Nullable Boolean on,
      @Nullable KvRequest kv,
      @Nullable EventsRequest events,
      @Nullable String by) {
    this(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, by, 0, false,
        null);
  }

  private static boolean isScoped(Command command, @Nullable String node, @Nullable String group) {
    if (command == Command.MAINTENANCE) {
      return node != null || group != null;
    }
    boolean named = group != null && !group.equals(GroupName.DEFAULT.text());
    return named && command.changesTheCluster() && command.existsAtLevel1();
  }

  /** Whether a daemon that supports only feature level 1 refuses it as malformed. */
  public boolean isUnknownAtLevel1() {
    return version == SCOPED_VERSION || !command.existsAtLevel1();
  }

  /** The command about a group, and about a node if one is named. */
  public static Request ofGroup(Command command, String group, @Nullable String node) {
    return new Request(VERSION, command, node, group, null, false, false, 0, null, null, null, null);
  }

  /** A request for failovers or a simulation. */
  public static Request ofExplain(
      Command command, @Nullable String group, @Nullable String node, ExplainRequest explain) {
    return new Request(
        VERSION, command, node, group, null, false, false, 0, null, null, null, null, 0, false, null, false,
        null, explain, null);
  }

  /** Maintenance of the cluster, a group or a node; a duration of zero has no end. */
  public static Request maintenance(
      boolean on, @Nullable String group, @Nullable String node, Duration duration) {
    return new Request(
        VERSION, Command.MAINTENANCE, node, group, null, false, false, 0, on, null, null, null,
        duration.toMillis(), false, null);
  }

  /** The same, asking for a summary. */
  public Request summarized() {
    return new Request(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, by, forMillis,
        true, page, acceptDataLoss, argument, explain, zone);
  }

  /** The same, asking for a further page of its answer. */
  public Request atPage(String next) {
    return new Request(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, by, forMillis,
        summary, next, acceptDataLoss, argument, explain, zone);
  }

  /** The command about nothing in particular, waiting as long as the daemon thinks right. */
  public static Request of(Command command) {
    return about(command, null);
  }

  /** Whether it is about the daemon that is asked, so that no other may answer in its place. */
  public boolean isAboutTheAskedNode() {
    boolean meansIt = command.meansThisNode() || command.answeredBy() == Command.AnsweredBy.NODE;
    return command == Command.LOCAL || (meansIt && node == null);
  }

  /** The same, about a node that it did not name. */
  public Request aboutNode(String named) {
    return new Request(
        version, command, named, group, reason, force, noWait, timeoutMillis, on, kv, events, by, forMillis,
        summary, page, acceptDataLoss, argument, explain, zone);
  }

  /** Maintenance on or off. */
  public static Request maintenance(boolean on) {
    return new Request(
        VERSION, Command.MAINTENANCE, null, null, null, false, false, 0, on, null, null, null);
  }

  /** The command about a node. */
  public static Request about(Command command, @Nullable String node) {
    return new Request(VERSION, command, node, null, null, false, false, 0, null, null, null, null);
  }

  /** The events of a node, of a group, or of all; it waits so long for a new one. */
  public static Request ofEvents(
      @Nullable String node, @Nullable String group, EventsRequest which, long waitMillis) {
    return new Request(
        VERSION, Command.EVENTS, node, group, null, false, false, waitMillis, null, null, which, null);
  }

  /** The same with the options that all orders share. */
  public Request withOptions(@Nullable String why, boolean forced, boolean atOnce, long waitMillis) {
    return new Request(
        version, command, node, group, why, forced, atOnce, waitMillis, on, kv, events, by, forMillis,
        summary, page, acceptDataLoss, argument, explain, zone);
  }

  /** The command about the store. */
  public static Request ofStore(Command command, KvRequest kv) {
    return new Request(VERSION, command, null, null, null, false, false, 0, null, kv, null, null);
  }

  /** The same command with other words for the store. */
  public Request with(KvRequest words) {
    return new Request(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, words, events, by, forMillis,
        summary, page, acceptDataLoss, argument, explain, zone);
  }

  /** The same step with its argument, and how long it may take; zero: the daemon's own bound. */
  public Request with(@Nullable String text, Duration timeout) {
    return new Request(
        version, command, node, group, reason, force, noWait, timeout.toMillis(), on, kv, events, by,
        forMillis, summary, page, acceptDataLoss, text, explain, zone);
  }

  /** The same, asked by this one; null: nobody knows by whom. */
  public Request by(@Nullable String who) {
    return new Request(
        version, command, node, group, reason, force, noWait, timeoutMillis, on, kv, events, who, forMillis,
        summary, page, acceptDataLoss, argument, explain, zone);
  }

  /** Whether it does no harm to ask it again, of whomever, when no answer came. */
  public boolean mayBeRepeated() {
    return !command.changesTheCluster() || command.isRepeatable() || (kv != null && kv.client() != null);
  }
}
