package dev.koi.node.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decoded values as lines of "path = value", one for each field, to compare with an expected
 * listing.
 */
final class FieldListing {

  private final List<String> lines = new ArrayList<>();

  void add(String path, @Nullable Object value) throws ReflectiveOperationException {
    switch (value) {
      case Record record -> addRecord(path, record);
      case Map<?, ?> map -> {
        add(path + ".size", map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          add(path + "[" + unwrap(entry.getKey()) + "]", entry.getValue());
        }
      }
      case Collection<?> items -> {
        add(path + ".size", items.size());
        int index = 0;
        for (Object item : items) {
          add(path + "[" + index++ + "]", item);
        }
      }
      case String text -> {
        String escaped = text.replace("\\", "\\\\").replace("\n", "\\n").replace("\t", "\\t");
        lines.add(path + " = \"" + escaped + "\"");
      }
      case null, default -> lines.add(path + " = " + value);
    }
  }

  private void addRecord(String path, Record record) throws ReflectiveOperationException {
    RecordComponent[] components = record.getClass().getRecordComponents();
    if (record.getClass().isMemberClass() && record.getClass().getEnclosingClass().isSealed()) {
      lines.add(path + " is " + record.getClass().getSimpleName());
    }
    for (RecordComponent component : components) {
      add(path + "." + component.getName(), component.getAccessor().invoke(record));
    }
  }

  /** A map key without the records around it. */
  private static Object unwrap(Object key) throws ReflectiveOperationException {
    return key instanceof Record
        ? unwrap(key.getClass().getRecordComponents()[0].getAccessor().invoke(key))
        : key;
  }

  /** Every expected line must be here. Further lines are allowed, since records may gain fields. */
  void assertContains(Fixtures level, String name) throws IOException {
    Path actual = Path.of("target", level.folderName(), name + ".txt");
    Files.createDirectories(actual.getParent());
    Files.write(actual, lines);
    List<String> missing =
        new ArrayList<>(
            Files.readAllLines(Path.of("src/test/resources", level.folderName(), name + ".txt")));
    assertThat(missing).isNotEmpty();
    missing.removeAll(lines);
    assertThat(missing).as("expected lines that are not in %s", actual).isEmpty();
  }
}
