package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.config.doctor.ProductionGaps;
import dev.koi.config.info.Entries;
import dev.koi.core.name.NodeName;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionParser;
import dev.koi.services.definition.RenderedService;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.DoctorReport.Gap;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.NodeSetup.Installed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lines that {@code koi doctor} advises pass the checks of {@code koi apply} as they are. */
class ProductionAdviceTest {

  private static final NodeName A = new NodeName("a");

  @ParameterizedTest
  @CsvSource({
    "postgresql, defaults 2, virtual, fence",
    "postgresql, '', disk, fence",
    "mariadb, defaults 2, docker, watchdog",
    "mariadb, '', virtual, fence"
  })
  void theAdvisedLinesAreAccepted(
      String template, String edition, String hazard, String kind, @TempDir Path folder)
      throws IOException, TemplateException {
    List<Gap> gaps = gapsOfNew(template, hazard, edition.isEmpty() ? 5 : 6);
    assertThat(gaps).map(Gap::check).containsExactly("backups", "alerts", "drills", "fence");
    TestNode node = new TestNode(folder, "");
    for (Template.Program program : TemplateCatalog.named(template).programs()) {
      node.write("bin/" + program.name(), "#!/bin/sh\nexit 1\n", "rwx------");
    }
    for (String server : List.of("postgres", "mariadbd")) {
      node.write("bin/" + server, "#!/bin/sh\nexit 1\n", "rwx------");
    }
    node.write("pgbackrest.conf", "[global]\nrepo1-path=/srv/backup\n", "rw-------");
    String text =
        "%s\nservice db {\ntemplate %s\nuser %s\n%s}\n%s"
            .formatted(
                edition,
                template,
                System.getProperty("user.name"),
                lines(gaps, true),
                lines(gaps, false));
    node.write("cluster.conf", text, "rw-------");

    DefinitionParser.Result parsed = DefinitionParser.read(node.path("cluster.conf"));
    assertThat(parsed.mistakes()).as(text).isEmpty();
    Definition definition = parsed.definition();
    RenderedService rendered =
        new ServiceRenderer(node.local().planner(node.read().configuration()))
            .render(definition.services(A).getFirst(), node.path("services/db"), Map.of());
    assertThat(rendered.conf().errors()).isEmpty();
    assertThat(rendered.conf().options().replication().backups()).isNotNull();
    assertThat(rendered.conf().options().probing().drills().window()).isNotNull();
    var loaded =
        Loader.parse(
            "koi.conf",
            "node { name a } cluster { password 0123456789abcdef electors \"a, b, c\" }\n"
                + Entries.write(definition.settings(A)));
    Configuration settings = loaded.configuration();
    assertThat(settings).as(loaded.toString()).isNotNull();
    assertThat(settings.notifications().isOn()).isTrue();
    assertThat(settings.time().lease().kind().word()).isEqualTo(kind);
  }

  private static List<Gap> gapsOfNew(String template, String hazard, int level) {
    var service =
        new Installed(
            "default",
            "graceful",
            "db",
            template,
            true,
            true,
            false,
            Installed.NONE,
            false,
            hazard.equals("disk") ? "/dev/sdb" : null,
            hazard.equals("docker"),
            List.of());
    boolean virtual = hazard.equals("virtual");
    var setup = new NodeSetup(true, virtual, false, false, false, false, false, List.of(service));
    var nodes = new TreeMap<>(Map.of("a", setup, "b", setup, "c", setup));
    return ProductionGaps.of(
        new ProductionGaps.Facts(nodes, List.of(), level, 3, Set.of(), null, null));
  }

  private static String lines(List<Gap> gaps, boolean ofService) {
    return gaps.stream()
        .filter(gap -> (gap.service() != null) == ofService)
        .flatMap(gap -> gap.lines().stream())
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
