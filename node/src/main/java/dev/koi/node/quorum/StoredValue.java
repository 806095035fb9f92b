package dev.koi.node.quorum;

import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A JSON value under one of koi's own keys in the store. It is parsed once for each revision. */
public final class StoredValue<T> {

  private final Supplier<@Nullable KeyValueStore> replica;
  private final Key key;
  private final Class<T> type;
  private Store.@Nullable Item parsed;
  private @Nullable T value;
  private @Nullable String damage;

  public StoredValue(Supplier<@Nullable KeyValueStore> replica, Key key, Class<T> type) {
    this.replica = replica;
    this.key = key;
    this.type = type;
  }

  /** As of the last entry that this node has applied; null if there is none, or it is damaged. */
  public @Nullable T get() {
    KeyValueStore store = replica.get();
    Store.Item item = store == null ? null : store.state().store().get(key);
    if (!Objects.equals(item, parsed)) {
      parsed = item;
      value = null;
      damage = null;
      try {
        value = item == null ? null : DefinitionJson.read(type, item.value());
      } catch (MalformedResponse e) {
        damage = "the key " + key + " cannot be read: " + e.getMessage();
      }
    }
    return value;
  }

  /** Why {@link #get} has returned null although the key exists; null if it has not. */
  public @Nullable String damage() {
    return damage;
  }

  /** The store's revision of what {@link #get} has returned last; 0 if the key did not exist. */
  public long revision() {
    return parsed == null ? 0 : parsed.revision();
  }

  /** The command that replaces what {@link #get} has returned last, unless another did so first. */
  public Command replacedBy(T next) {
    return new Command.Swap(key, revision(), DefinitionJson.write(type, next));
  }
}
