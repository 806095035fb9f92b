package dev.koi.services.template;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerUnitsTest {

  @Test
  void aScriptCanNameOnlyTheUnitsOfItsServerAndOfHandBacks() throws TemplateException {
    List<String> printed =
        List.of(
            "postgresql@17-main.service",
            "ssh.service",
            "postgres/../ssh.service",
            "Warning: postgresql.service has changed",
            "db-standalone.service");

    assertThat(TemplateCatalog.named("postgresql").units().accepted(printed))
        .containsExactly("postgresql@17-main.service", "db-standalone.service");
  }
}
