package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import io.avaje.json.JsonException;
import io.avaje.json.JsonReader;
import io.avaje.json.stream.JsonStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A value in pgBackRest's output. Numbers stay text, since a system identifier needs all 64 bits.
 */
public record Json(String text, List<Json> items, Map<String, Json> members) {
  private static final Json ABSENT = new Json("", List.of(), Map.of());

  public static Json parse(String text) {
    try (JsonReader reader = JsonStream.builder().build().reader(text)) {
      return read(reader);
    } catch (JsonException | IllegalStateException | IndexOutOfBoundsException _) {
      throw Failure.unparsable("the output of pgBackRest", text);
    }
  }

  private static Json read(JsonReader reader) {
    String text = "";
    List<Json> items = new ArrayList<>();
    Map<String, Json> members = new TreeMap<>();
    switch (reader.currentToken()) {
      case BEGIN_ARRAY -> {
        reader.beginArray();
        while (reader.hasNextElement()) {
          items.add(read(reader));
        }
        reader.endArray();
      }
      case BEGIN_OBJECT -> {
        reader.beginObject();
        while (reader.hasNextField()) {
          members.put(reader.nextField(), read(reader));
        }
        reader.endObject();
      }
      case STRING -> text = reader.readString();
      case NUMBER -> text = reader.readDecimal().toPlainString();
      default -> reader.skipValue();
    }
    return new Json(text, List.copyOf(items), members.isEmpty() ? Map.of() : members);
  }

  /** The member at this path; an empty value if there is none. */
  public Json at(String... path) {
    Json value = this;
    for (String name : path) {
      value = value.members.getOrDefault(name, ABSENT);
    }
    return value;
  }

  public long number(String... path) {
    return Text.number("pgBackRest's " + String.join(".", path), at(path).text);
  }
}
