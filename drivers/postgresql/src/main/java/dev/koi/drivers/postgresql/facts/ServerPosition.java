package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Text;
import java.util.List;
import java.util.Optional;

/**
 * What the server answers to position.sql.
 *
 * @param role {@code primary}, {@code streaming}, or {@code detached} for a standby without a
 *     receiver
 * @param position what a primary has flushed, or a standby has replayed
 * @param received what the receiver has flushed; 0 if replay has found no valid record to go on
 *     with
 */
public record ServerPosition(String role, Position position, long received) {

  /** Empty if the timeline changed during the query. */
  public static Optional<ServerPosition> parse(String text) {
    String what = "the server's position";
    List<String> fields = Text.fields(what, text, 5);
    Position position =
        new Position(Text.number(what, fields.get(1)), Text.number(what, fields.get(3)));
    return fields.get(1).equals(fields.get(2))
        ? Optional.of(new ServerPosition(fields.get(0), position, Text.number(what, fields.get(4))))
        : Optional.empty();
  }

  public boolean isPrimary() {
    return role.equals("primary");
  }

  public boolean isDetached() {
    return role.equals("detached");
  }
}
