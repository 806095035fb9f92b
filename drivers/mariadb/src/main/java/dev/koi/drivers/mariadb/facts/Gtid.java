package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.util.Arrays;

/** The name of a transaction. Sequence numbers grow within a domain. */
public record Gtid(long domain, long server, long sequence) {

  public static Gtid parse(String text) {
    String[] parts = text.strip().split("-", -1);
    if (parts.length != 3 || !Arrays.stream(parts).allMatch(Text::isNumber)) {
      throw Failure.unparsable("a GTID", text);
    }
    return new Gtid(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
  }

  boolean hasSameWriter(Gtid other) {
    return domain == other.domain && server == other.server;
  }

  public String text() {
    return domain + "-" + server + "-" + sequence;
  }
}
