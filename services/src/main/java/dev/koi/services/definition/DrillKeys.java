package dev.koi.services.definition;

import dev.koi.core.name.GroupName;
import dev.koi.core.store.Key;
import java.util.Locale;

/** Where the store keeps the results of drills. */
public final class DrillKeys {

  /** Has the {@link DrillProofs} of each group, as JSON. */
  public static final Key PROOFS = new Key("koi/drills/proofs");

  /** Has a folder for each group, with a {@link DrillRecord} for each drill, the oldest first. */
  public static final Key HISTORY = new Key("koi/drills/history");

  private DrillKeys() {}

  public static Key proofs(GroupName group) {
    return new Key(PROOFS.path() + "/" + group);
  }

  public static Key history(GroupName group) {
    return new Key(HISTORY.path() + "/" + group);
  }

  public static Key record(GroupName group, long startedMillis) {
    return new Key(String.format(Locale.ROOT, "%s/%015d", history(group).path(), startedMillis));
  }
}
