package dev.koi.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupReferencesTest {

  private static Loaded load(String text) {
    return Loader.parse(
        "f", "node { runner true } cluster { password long-enough-secret } group db { }\n" + text);
  }

  @Test
  void readsTheKeysThatNameGroups() {
    Configuration read =
        load("group default { apart_from db } api { patroni_listen 0.0.0.0 patroni_group db }")
            .configuration();
    GroupName db = new GroupName("db");
    assertThat(read.groups().sections().get(GroupName.DEFAULT).apartFrom()).containsExactly(db);
    assertThat(read.api().patroniGroup()).isEqualTo(db);
    assertThat(read.api().patroniListen())
        .containsExactly(new Configuration.Endpoint("0.0.0.0", 8008));
    assertThat(read.api().listen()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "group web { apart_from web }, 24, names the group itself",
    "group web { apart_from \"db shop\" }, 24, names the unknown group shop",
    "api { patroni_group shop }, 21, names the unknown group shop",
    "api { patroni_listen 0.0.0.0:99999 }, 22, a port from 1 to 65535",
    "api { patroni_listen 0.0.0.0 listen 127.0.0.1:8008 }, 22, already has port 8008",
  })
  void refusesAWrongValueAtItsPlace(String text, int column, String cause) {
    Loaded loaded = load(text);
    assertThat(loaded.configuration()).isNull();
    assertThat(loaded.problems())
        .filteredOn(problem -> problem.severity() == Severity.ERROR)
        .singleElement()
        .asString()
        .contains("f:2:" + column, cause);
  }
}
