package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.contract.Text;
import java.util.List;

/**
 * A complete backup.
 *
 * @param time when it ended, in seconds since 1970
 */
public record BackupSet(String label, long time, long bytes, GtidState state) {

  public static BackupSet parse(String label, String line) {
    String what = "the record of the backup " + label;
    List<String> fields = Text.fields(what, line, 3);
    return new BackupSet(
        label,
        Text.number(what, fields.get(0)),
        Text.number(what, fields.get(1)),
        GtidState.parse(fields.get(2)));
  }

  public String text() {
    return time + " " + bytes + " " + state.text();
  }
}
