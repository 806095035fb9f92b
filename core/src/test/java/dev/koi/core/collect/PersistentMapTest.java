package dev.koi.core.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistentMapTest {

  @Test
  void behavesAsATreeMapAndLeavesEarlierVersionsUnchanged() {
    Random random = new Random(1);
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    SortedMap<Integer, Integer> model = new TreeMap<>();
    for (int i = 0; i < 2_000; i++) {
      PersistentMap<Integer, Integer> before = map;
      SortedMap<Integer, Integer> modelBefore = new TreeMap<>(model);
      int key = random.nextInt(64);
      if (random.nextBoolean()) {
        map = map.with(key, i);
        model.put(key, i);
      } else {
        map = map.without(key);
        model.remove(key);
      }
      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(model.entrySet()));
      assertThat(map.get(key)).isEqualTo(model.get(key));
      assertThat(before).isEqualTo(modelBefore).hasSameHashCodeAs(modelBefore);
    }
    assertThat(List.of(map.firstKey(), map.lastKey()))
        .containsExactly(model.firstKey(), model.lastKey());
    assertThat(map.subMap(10, 40)).isEqualTo(model.subMap(10, 40));
  }

  @Test
  void staysBalancedAsASlidingWindow() {
    PersistentMap<Integer, Integer> map = PersistentMap.empty();
    for (int i = 0; i < 5_000; i++) {
      map = map.with(i, i).without(i - 1_000);
    }
    assertThat(map).hasSize(1_000);
    assertThat(map.height()).isLessThanOrEqualTo(14);
  }
}
