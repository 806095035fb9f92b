package dev.koi.node.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.drill.DrillProofs;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Outcome;
import dev.koi.core.store.Store;
import dev.koi.node.consensus.ReplicatedState;
import java.lang.reflect.Proxy;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StoredValueTest {

  private static final Key KEY = new Key("proofs");

  private final ReplicatedState state = new ReplicatedState();
  private final KeyValueStore replica =
      (KeyValueStore)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {KeyValueStore.class},
              (_, _, _) -> state);
  private final StoredValue<DrillProofs> value =
      new StoredValue<>(() -> replica, KEY, DrillProofs.class);
  private long index;

  private Outcome apply(Command command) {
    index++;
    return state.store().apply(new Store.Request(new UUID(0, index), 1, command), index);
  }

  @Test
  void followsTheStoreAndNamesDamage() {
    assertThat(value.get()).isNull();
    apply(new Command.Set(KEY, "{["));
    assertThat(value.get()).isNull();
    assertThat(value.damage()).contains("proofs cannot be read");
    apply(value.replacedBy(DrillProofs.NONE));

    assertThat(value.get()).isEqualTo(DrillProofs.NONE).isSameAs(value.get());
    assertThat(value.damage()).isNull();
  }

  @Test
  void replacesNoValueThatItHasNotRead() {
    assertThat(value.get()).isNull();
    apply(new Command.Set(KEY, "{}"));

    assertThat(apply(value.replacedBy(DrillProofs.NONE))).isInstanceOf(Outcome.Refused.class);
  }
}
