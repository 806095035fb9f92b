package dev.koi.core.failover;

import dev.koi.core.event.Told;
import dev.koi.core.event.What;
import dev.koi.core.name.Epoch;
import dev.koi.core.time.Moment;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Events in the order of time, with the selections that the assembly of a failover needs. */
record RecentEvents(List<Told> all) {

  static RecentEvents sorted(List<Told> events) {
    return new RecentEvents(
        events.stream().sorted(Comparator.comparingLong(told -> told.at().monotonic())).toList());
  }

  RecentEvents where(Predicate<Told> test) {
    return new RecentEvents(all.stream().filter(test).toList());
  }

  RecentEvents of(What... kinds) {
    List<String> words = List.of(kinds).stream().map(What::word).toList();
    return where(told -> words.contains(told.happening().what()));
  }

  RecentEvents in(Epoch epoch) {
    return where(told -> epoch.equals(epochOf(told)));
  }

  RecentEvents coded(String code) {
    return where(told -> told.happening().detail().code().equals(code));
  }

  RecentEvents toldBy(String node) {
    return where(told -> told.by().name().text().equals(node));
  }

  RecentEvents about(String node) {
    return where(told -> told.happening().subject().node() != null && nodeOf(told).equals(node));
  }

  /** Both limits are included; a null {@code until} is none. */
  RecentEvents between(Moment from, @Nullable Moment until) {
    return where(
        told -> !told.at().isBefore(from) && (until == null || !until.isBefore(told.at())));
  }

  @Nullable Told first() {
    return all.isEmpty() ? null : all.getFirst();
  }

  @Nullable Told last() {
    return all.isEmpty() ? null : all.getLast();
  }

  static Epoch epochOf(Told told) {
    Epoch epoch = told.happening().subject().epoch();
    return epoch == null ? Epoch.NONE : epoch;
  }

  /** The node that the event is about, or else the one that tells it. */
  static String nodeOf(Told told) {
    var about = told.happening().subject().node();
    return (about == null ? told.by().name() : about).text();
  }

  /** The event's sentence without the name of its group and the number of its epoch. */
  static String textOf(Told told) {
    String text = told.happening().why();
    String prefix = told.happening().subject().group() + ": ";
    text = text.startsWith(prefix) ? text.substring(prefix.length()) : text;
    String epoch = "epoch " + epochOf(told);
    text = text.replace(" (" + epoch + ")", "");
    text = text.replace(epoch + " is free", "the lease is free"); // as earlier releases word it
    return text.startsWith(epoch + " ")
        ? text.substring(epoch.length() + 1)
        : text.replace(", " + epoch, "");
  }
}
