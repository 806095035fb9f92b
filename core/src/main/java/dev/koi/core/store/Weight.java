package dev.koi.core.store;

import org.jspecify.annotations.Nullable;

/**
 * What keys and values take, roughly: on each member in memory, and in a snapshot. Whoever leads takes no
 * write that would make more of it than {@link #MOST}.
 *
 * <p>The store itself refuses nothing for it: all members apply the same, also those of another version, with
 * another limit.
 */
public final class Weight {

  /**
   * A member may have all of it in memory four times: as keys and values, as the latest snapshot, as the next
   * one that is being made, and as an earlier one that is being sent. A daemon's heap has room for that.
   */
  public static final long MOST = 16L << 20;

  /** Of an item besides its texts: places in trees, headers of objects, what a snapshot makes of it. */
  static final int EACH = 256;

  private Weight() {}

  /** What one key with its value takes. */
  public static long of(String path, String value) {
    return EACH + of(path) + of(value);
  }

  /** The more of what it takes in UTF-8 and in memory, where one wide character makes all of them wide. */
  private static long of(String text) {
    long utf8 = 0;
    boolean wide = false;
    for (int at = 0; at < text.length(); at++) {
      char unit = text.charAt(at);
      utf8 += unit < 0x80 ? 1 : unit < 0x800 || Character.isSurrogate(unit) ? 2 : 3;
      wide |= unit > 0xFF;
    }
    return wide ? Math.max(utf8, 2L * text.length()) : utf8;
  }

  /** How much heavier a store is after a command, if it does what it says; below 0: lighter. */
  public static long added(Store store, Command command) {
    return switch (command) {
      case Command.Set set -> added(store, set.key(), set.value());
      case Command.SetIf set -> added(store, set.key(), set.value());
      case Command.Swap swap -> added(store, swap.key(), swap.value());
      case Command.Unset unset -> added(store, unset.key(), null);
      case Command.Import all ->
          all.values().entrySet().stream().mapToLong(e -> added(store, e.getKey(), e.getValue())).sum();
      case Command.Nothing _ -> 0;
    };
  }

  private static long added(Store store, Key key, @Nullable String value) {
    Store.Item before = store.get(key);
    return (value == null ? 0 : of(key.path(), value))
        - (before == null ? 0 : of(key.path(), before.value()));
  }
}
