package dev.koi.node.compat;

import io.avaje.jsonb.JsonType;
import io.avaje.jsonb.Jsonb;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reads the JSON of fixtures without the types under test. */
final class FrozenJson {

  static final JsonType<Object> JSON =
      Jsonb.builder().serializeNulls(true).build().type(Object.class);

  private FrozenJson() {}

  static Object field(Object object, String name) {
    return Objects.requireNonNull(((Map<?, ?>) object).get(name), name);
  }

  /** The plain values of a JSON document, by their paths. */
  static Map<String, Object> leaves(Object json) {
    Map<String, Object> found = new TreeMap<>();
    if (json instanceof Map<?, ?> map) {
      map.forEach(
          (name, value) -> leaves(value).forEach((p, leaf) -> found.put("." + name + p, leaf)));
    } else if (json instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        String index = "[" + i + "]";
        leaves(list.get(i)).forEach((path, leaf) -> found.put(index + path, leaf));
      }
    } else {
      found.put("", String.valueOf(json));
    }
    return found;
  }
}
