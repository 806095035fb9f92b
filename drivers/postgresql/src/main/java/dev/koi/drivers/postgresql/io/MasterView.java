package dev.koi.drivers.postgresql.io;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import java.util.List;
import java.util.Optional;

/**
 * What a standby must know of its master to take over in a planned move.
 *
 * @param poolers the master's list of them
 * @param unreached the addresses of the poolers at which the master cannot log in
 */
public record MasterView(long position, String address, String poolers, List<String> unreached) {

  /** Empty if this standby has no master, or that gives no answer within 3 s. */
  public static Optional<MasterView> ask(Instance pg) {
    String conninfo =
        new Server(pg)
            .sql()
            .within(20)
            .run("SHOW primary_conninfo")
            .orFail("Cannot query the standby.");
    if (conninfo.isEmpty()) {
      return Optional.empty();
    }
    Command.Result answer = new Psql(pg, conninfo).within(3).runScript("master-prepare");
    return answer.ok() ? Optional.of(parse(answer.out())) : Optional.empty();
  }

  private static MasterView parse(String answer) {
    String[] fields = answer.split("/", -1);
    if (fields.length != 4) {
      throw Failure.unparsable("the master's answer", answer);
    }
    return new MasterView(
        Text.number("the master's position", fields[0]),
        fields[1],
        fields[2],
        Text.words(fields[3]));
  }
}
