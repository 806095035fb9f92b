package dev.koi.cli.request;

import dev.koi.core.replication.Completeness;
import dev.koi.core.replication.Position;
import dev.koi.wire.api.ReplicationView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code --accept-data-loss} would give up.
 *
 * @param avoidable whether a node that is heard holds more, or may, so that a person is asked first
 */
record DataLossWarning(String text, boolean avoidable) {
  /**
   * Null if there is nothing to say.
   *
   * @param named null for {@code koi elect}
   */
  static @Nullable DataLossWarning of(List<ReplicationView.Node> replicas, @Nullable String named) {
    ReplicationView.Node target =
        replicas.stream()
            .filter(node -> !node.state().equals("not-heard"))
            .filter(node ->
                named == null ? Objects.equals(node.losesLeast(), true) : node.node().equals(named))
            .findFirst()
            .orElse(null);
    if (target == null || List.of("master", "promoting", "no-service").contains(target.state())) {
      return null;
    }
    List<String> sentences = new ArrayList<>();
    Stream.of(Completeness.values())
        .filter(known -> known.word().equals(target.completeness()))
        .forEach(known -> sentences.add(target.node() + " " + known.words()));
    List<String> leads =
        Completeness.COMPLETE.word().equals(target.completeness())
            ? List.of()
            : replicas.stream()
                .filter(other -> !other.equals(target))
                .flatMap(other -> Stream.ofNullable(lead(other, target)))
                .toList();
    sentences.addAll(leads);
    return sentences.isEmpty()
        ? null
        : new DataLossWarning(String.join(". ", sentences) + ".", !leads.isEmpty());
  }

  /** How far the other is ahead; null if it is not. */
  private static @Nullable String lead(ReplicationView.Node other, ReplicationView.Node target) {
    if (other.position() == null) {
      return other.state().equals("no-position")
          ? other.node() + " is reachable and may be ahead: it has given no position"
          : null;
    }
    Position theirs = Position.parse(other.position());
    Position own = target.position() == null ? Position.ZERO : Position.parse(target.position());
    if (!theirs.isAfter(own)) {
      return null;
    }
    if (target.position() == null) {
      return "%s is reachable and at position %s, and %s has given none"
          .formatted(other.node(), theirs, target.node());
    }
    Long lag = own.lagBehind(theirs);
    return "%s is reachable and ahead of %s%s (position %s against %s)"
        .formatted(other.node(), target.node(), lag == null ? "" : " by " + lag, theirs, own);
  }
}
