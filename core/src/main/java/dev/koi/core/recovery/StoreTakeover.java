package dev.koi.core.recovery;

import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The distant node that has replaced a store, as that store records it (SAFETY C4). */
public record StoreTakeover(NodeName name, NodeId id) {

  private static final Key KEY = new Key("koi/takeover");

  /** Null if the store has no such record. */
  public static @Nullable StoreTakeover recordedIn(Store store) {
    Store.Item item = store.get(KEY);
    if (item == null) {
      return null;
    }
    String[] words = item.value().split(" ", -1);
    return new StoreTakeover(new NodeName(words[0]), new NodeId(UUID.fromString(words[1])));
  }

  public Command record() {
    return new Command.Set(KEY, name.text() + " " + id);
  }

  public static Command forget() {
    return new Command.Unset(KEY);
  }
}
