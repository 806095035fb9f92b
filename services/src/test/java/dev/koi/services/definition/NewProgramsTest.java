package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import java.util.List;
import org.junit.jupiter.api.Test;

class NewProgramsTest {

  private static Definition service(String keys) {
    return DefinitionParser.parse("cluster.conf", "service app {\n" + keys + "\n}\n").definition();
  }

  private static Definition container(String keys) {
    return service("template container " + keys);
  }

  @Test
  void onlyAnotherImageIsNew() {
    Definition current = container("image app:1@old");
    for (String keys : List.of("image app:1@new", "image app:1@old node b { image app:2@x }")) {
      assertThat(NewPrograms.groups(container(keys), current)).containsExactly(GroupName.DEFAULT);
    }
    assertThat(NewPrograms.groups(current, Definition.EMPTY)).hasSize(1);
    assertThat(NewPrograms.groups(container("image app:1@old network host"), current)).isEmpty();
  }

  @Test
  void onlyAUnitThatReplacesAnotherIsNew() {
    for (String kind : List.of("template systemd ", "type systemd ")) {
      Definition current = service(kind + "unit app@1");
      for (String keys : List.of("unit app@2", "unit app@1 node b { unit app@2 }")) {
        assertThat(NewPrograms.groups(service(kind + keys), current))
            .containsExactly(GroupName.DEFAULT);
      }
      assertThat(NewPrograms.groups(current, Definition.EMPTY)).isEmpty();
      assertThat(NewPrograms.groups(service(kind + "unit app@1 fall 3"), current)).isEmpty();
    }
  }
}
