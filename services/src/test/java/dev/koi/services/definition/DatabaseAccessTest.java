package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DatabaseAccessTest {
  private static final String POOLER = "template pgbouncer  servers a ";
  private static final String CONTAINER = "template container  image example.com/shop:1 ";

  private static List<String> warnings(String database, String other) {
    String text =
        """
        service db { template postgresql  %s }
        service dns { template dns  name db.example.com  server 192.0.2.53  key_file /etc/key }
        group second { service other { %s } }
        """
            .formatted(database, other);
    DefinitionParser.Result result = DefinitionParser.parse("", text);
    assertThat(result.mistakes()).isEmpty();
    return result.warnings();
  }

  @Test
  void poolerNeedsThePasswordOfItsDatabase() {
    List<String> passwords =
        List.of("", "secret secrets/pooler { text one }", "secret secrets/pooler { text two }");
    for (String own : passwords) {
      for (String other : passwords) {
        assertThat(warnings("pooler_nodes a " + own, POOLER + other))
            .hasSize(own.equals(other) ? 0 : 1)
            .allMatch(text -> text.startsWith("other has another password"));
      }
    }
  }

  @Test
  void poolerShouldNotUseANameThatMoves() {
    assertThat(warnings("", "template pgbouncer  servers DB.example.com."))
        .singleElement()
        .asString()
        .contains("caches the address of db.example.com");
    assertThat(warnings("", POOLER)).isEmpty();
  }

  @Test
  void clientsMustCoverTheBridgeOfAContainer() {
    for (String clients : List.of("192.0.2.0/24", "10.89.0.0/16", "10.88.1.0/24", "::/0")) {
      assertThat(warnings("clients " + clients, CONTAINER))
          .singleElement()
          .asString()
          .endsWith("If other uses this database, add 10.88.0.0/16");
      assertThat(warnings("clients " + clients, CONTAINER + "network host")).isEmpty();
    }
    for (String clients : List.of("192.0.2.0/24,10.88.0.0/16", "10.0.0.0/8", "0.0.0.0/0")) {
      assertThat(warnings("clients " + clients, CONTAINER)).isEmpty();
    }
    assertThat(warnings("", CONTAINER)).isEmpty();
  }
}
