package dev.koi.core.heard;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.lease.Safeguards;
import dev.koi.core.message.Card;
import dev.koi.core.message.Claim;
import dev.koi.core.message.Message;
import dev.koi.core.message.Promise;
import dev.koi.core.message.ReportBuilder;
import dev.koi.core.message.Seat;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Incarnation;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Builds what is heard of a node; unchanged, an elector and runner that follows a. */
public final class NodeBuilder {

  public static final Moment NOW = Moment.ofMillis(1_000_000);
  public static final Duration HEARTBEAT = Duration.ofMillis(50);
  public static final Duration PATIENCE = Heard.patience(HEARTBEAT);

  public final SortedMap<GroupName, ReportBuilder> groups = new TreeMap<>();
  public Incarnation run;
  public NodeName name;
  public boolean elector = true;
  public boolean runner = true;
  public int supportedLevel = FeatureLevel.SUPPORTED;
  public Duration uptime = Duration.ofHours(1);
  public Claim claim = new Claim.Following(Cast.node("a"));
  public @Nullable Agreed agreed;
  public List<Promise> promises = List.of();
  public Duration mute = Duration.ZERO;
  public List<NodeId> hears = List.of();
  public long pulse = 1;
  public @Nullable Seat seat;
  public Duration interval = Duration.ZERO;
  public Safeguards guards = Safeguards.NONE;
  public boolean reported = true;

  /** How long before {@link #NOW} it was heard. */
  public Duration silence = Duration.ZERO;

  /** How long before that its report came. */
  public Duration reportAge = Duration.ZERO;

  public NodeBuilder(String letter) {
    run = Cast.run(letter);
    name = new NodeName(letter);
  }

  public static NodeBuilder node(String letter, Consumer<NodeBuilder> change) {
    NodeBuilder builder = new NodeBuilder(letter);
    change.accept(builder);
    return builder;
  }

  public static Heard heard(NodeBuilder... nodes) {
    Heard heard = Heard.NOBODY;
    for (NodeBuilder node : nodes) {
      Moment at = NOW.minus(node.silence);
      heard = heard.heartbeat(node.heartbeat(), at);
      Moment reportedAt = at.minus(node.reportAge);
      heard = node.reported ? heard.report(node.run.node(), node.report(1), reportedAt) : heard;
    }
    return heard;
  }

  /** Its report of the group, which it has from now on. */
  public ReportBuilder group(GroupName group) {
    return groups.computeIfAbsent(group, ReportBuilder::new);
  }

  public void fallSilent() {
    silence = Duration.ofMinutes(1);
  }

  public Message.Heartbeat heartbeat() {
    Card card =
        new Card(run, name, elector, runner, 0, "1", uptime, null, HighWater.NONE, supportedLevel);
    return new Message.Heartbeat(card, claim, agreed, promises, mute, hears, pulse, 1, seat)
        .every(interval);
  }

  public Message.Report report(long sequence) {
    return new Message.Report(
        sequence, groups.values().stream().map(ReportBuilder::build).toList(), guards);
  }

  public Peer peer() {
    return Objects.requireNonNull(heard(this).peer(run));
  }
}
