package dev.koi.node.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.events.Diary;
import dev.koi.node.port.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShelfTest {

  private final Shelf shelf = new Shelf(new Diary((_, _) -> {}, _ -> new NodeName("a"), _ -> {}));

  @Test
  void aFolderThatCannotBeReadChangesNothing() {
    Event.Unread broken = new Event.Unread(GroupName.DEFAULT, "a stale file handle", false);
    assertThat(shelf.look(broken)).as("before the first look that succeeds").isNull();
    assertThat(shelf.failure()).isEqualTo("a stale file handle");
    assertThat(shelf.look(new Event.Found(GroupName.DEFAULT, List.of(), List.of(), List.of()))).isEmpty();
    assertThat(shelf.failure()).isNull();
    assertThat(shelf.look(broken)).isNull();
  }
}
