package dev.koi.drivers.mariadb.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.mariadb.facts.Session;
import java.util.List;

/**
 * Whether commits wait, and the accounts of the standbys that may acknowledge them.
 *
 * @param excused the server's count of unacknowledged commits that is known, and no new lapse
 */
public record Assignment(boolean waits, long excused, List<String> accounts) {

  public static Assignment requested(Invocation call) {
    long count = Text.number("KOI_SYNC_REPLICAS", call.require("KOI_SYNC_REPLICAS"));
    if (count > 1) {
      throw new Failure(
          "sync_replicas is %d, but MariaDB waits for one replica at most. Set it to 1."
              .formatted(count));
    }
    return new Assignment(
        count == 1,
        0,
        Text.words(call.get("KOI_SYNC_STANDBYS")).stream().map(Identities::ownAccount).toList());
  }

  /** A record that was lost expects commits to wait, and so errs towards a lapse. */
  public static Assignment parse(String line) {
    List<String> words = Text.words(line);
    return words.size() < 2
        ? new Assignment(true, 0, List.of())
        : new Assignment(
            words.get(0).equals("1"),
            Text.number("the record of the standbys", words.get(1)),
            words.subList(2, words.size()));
  }

  public String text() {
    return (waits ? "1 " : "0 ") + excused + " " + String.join(" ", accounts);
  }

  public Assignment excusing(long count) {
    return new Assignment(waits, count, accounts);
  }

  public long connected(List<Session> sessions) {
    return sessions.stream().filter(one -> one.sendsLog() && accounts.contains(one.user())).count();
  }
}
