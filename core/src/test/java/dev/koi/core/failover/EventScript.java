package dev.koi.core.failover;

import static dev.koi.core.failover.FailoverAssembly.OF_CLUSTER;

import dev.koi.core.event.Told;
import dev.koi.core.message.EventDetail;
import dev.koi.core.message.Failover;
import dev.koi.core.message.Happening;
import dev.koi.core.name.Cast;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.reason.NodeReason;
import dev.koi.core.time.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The events of group db, one on each line.
 *
 * <pre>
 *   MS TELLER WHAT [EPOCH] [NODE] [code=C] [silence=MS] [took=MS] [ran=SERVICE/ACTION,AGO,TOOK]
 *       [end=TEXT]
 *   MS order WORDS...
 * </pre>
 */
final class EventScript {

  private EventScript() {}

  static List<Failover> assemble(GroupName group, String lines, Failover... known) {
    Map<Boolean, List<Told>> ofCluster =
        parse(lines).reversed().stream()
            .collect(Collectors.partitioningBy(t -> OF_CLUSTER.contains(t.happening().what())));
    return FailoverAssembly.of(group, ofCluster.get(false), ofCluster.get(true), List.of(known));
  }

  static List<Told> parse(String lines) {
    return lines.lines().map(line -> event(List.of(line.split(" ", -1)))).toList();
  }

  private static Told event(List<String> words) {
    long millis = Long.parseLong(words.getFirst());
    boolean order = words.get(1).equals("order");
    String teller = order ? "c" : words.get(1);
    List<String> rest = words.subList(2, words.size());
    return new Told(
        new Told.Teller(Cast.node(teller), 1, new NodeName(teller)),
        millis,
        new Told.When(Moment.ofMillis(millis), Instant.ofEpochMilli(millis)),
        Duration.ZERO,
        order ? order(String.join(" ", rest)) : happening(rest));
  }

  private static Happening order(String words) {
    return new Happening("order", Happening.Subject.NONE, null, words)
        .with(EventDetails.of(new NodeReason.Ordered(words, "ann", "patch day")));
  }

  private static Happening happening(List<String> words) {
    Epoch epoch = null;
    NodeName about = null;
    Map<String, String> keys = new HashMap<>();
    for (String word : words.subList(1, words.size())) {
      String[] pair = word.split("=", 2);
      if (pair.length == 2) {
        keys.put(pair[0], pair[1]);
      } else if (Character.isDigit(word.charAt(0))) {
        epoch = new Epoch(Long.parseLong(word));
      } else {
        about = new NodeName(word);
      }
    }
    String what = words.getFirst();
    EventDetail detail =
        EventDetail.of(keys.getOrDefault("code", ""), millis(keys.getOrDefault("silence", "0")));
    if (keys.containsKey("ran")) {
      String[] run = keys.get("ran").split("[/,]", -1);
      var script =
          new EventDetail.ScriptRun(run[0], run[1], millis(run[2]), millis(run[3]), false, null);
      detail = detail.with(List.of(script));
    }
    GroupName group = OF_CLUSTER.contains(what) ? null : Cast.DB;
    return new Happening(
        what,
        new Happening.Subject(group, null, epoch, about),
        keys.containsKey("took") ? millis(keys.get("took")) : null,
        "<" + what + (about == null ? "" : " " + about) + ">" + keys.getOrDefault("end", ""),
        detail);
  }

  private static Duration millis(String number) {
    return Duration.ofMillis(Long.parseLong(number));
  }
}
