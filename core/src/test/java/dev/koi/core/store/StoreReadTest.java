package dev.koi.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reading a store in parts while it changes. */
class StoreReadTest {

  private final Store store = new Store();
  private long index;

  @BeforeEach
  void fill() {
    for (String key : List.of("a-b", "a/b", "a/c/d", "a0", "e")) {
      store.apply(request(new Command.Set(Key.of(key), "1")), index);
    }
  }

  @ParameterizedTest
  @CsvSource({", a-b a/b a/c/d a0 e", "a, a/b a/c/d", "a/c, a/c/d", "a/b, a/b", "e, e", "b, ''"})
  void theKeysAtAndBelowAKeyComeInOrder(String top, String expected) {
    Key from = top == null ? null : Key.of(top);

    Stream<Key> keys =
        Stream.iterate(
            store.nextKey(from, null), key -> key != null, key -> store.nextKey(from, key));

    assertThat(keys.limit(9).map(Key::path).collect(Collectors.joining(" "))).isEqualTo(expected);
  }

  @Test
  void aReadGoesOnAfterAKeyThatWasRemoved() {
    store.apply(request(new Command.Unset(Key.of("a/b"))), index);

    assertThat(store.nextKey(Key.of("a"), Key.of("a/b"))).isEqualTo(Key.of("a/c/d"));
  }

  @Test
  void aCopyKeepsTheKeysAndClientsOfItsMoment() {
    var items = store.items();
    var clients = Map.copyOf(store.clients());
    Store copy = store.copy();

    store.apply(request(new Command.Unset(Key.of("e"))), index);

    assertThat(copy.items()).isEqualTo(items);
    assertThat(copy.clients()).isEqualTo(clients);
  }

  @Test
  void aWatcherFromBeforeASnapshotIsToldOfAChange() {
    Store restored = Store.of(store.items(), store.clients());

    assertThat(restored.revision()).isEqualTo(5);
    assertThat(restored.hasChanged(Key.of("e"), 4)).isTrue();
  }

  @Test
  void aFalseConditionSaysWhatIsThere() {
    Map.of(
            new Command.Swap(Key.of("e"), 1, "2"), "e is of revision 5",
            new Command.Swap(Key.of("f"), 1, "2"), "f does not exist",
            new Command.SetIf(Key.of("e"), Comparison.SAME, "0", "2"), "e is '1'")
        .forEach((command, text) ->
            assertThat(store.apply(request(command), index))
                .isEqualTo(new Outcome.Refused(Outcome.Why.FALSE, text)));
  }

  private Store.Request request(Command command) {
    return new Store.Request(new UUID(0, ++index), 1, command);
  }
}
