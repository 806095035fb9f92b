package dev.koi.core.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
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
  void namesExactlyTheKeysThatDifferFromAnEarlierVersion() {
    Random random = new Random(2);
    PersistentMap<Integer, Object> map = PersistentMap.empty();
    for (int round = 0; round < 500; round++) {
      PersistentMap<Integer, Object> before = map;
      for (int i = random.nextInt(8); i > 0; i--) {
        int key = random.nextInt(64);
        map = random.nextInt(3) > 0 ? map.with(key, new Object()) : map.without(key);
      }
      PersistentMap<Integer, Object> after = map;
      List<Integer> named = new ArrayList<>();
      after.differences(before, named::add);
      assertThat(named)
          .isEqualTo(
              IntStream.range(0, 64)
                  .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                  .boxed()
                  .toList());
    }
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
