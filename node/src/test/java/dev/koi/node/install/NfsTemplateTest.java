package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.services.FolderScan;
import dev.koi.services.definition.ServiceExporter;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parameters of the template nfs. test/storage/vm_nfs.py runs its server. */
class NfsTemplateTest {

  private static final String SHARE = "export \"/d/share *(rw)\" ";

  private TestNode node;

  @BeforeEach
  void makeNode(@TempDir Path folder) throws IOException, TemplateException {
    node = new TestNode(folder, "");
    for (Template.Program program : TemplateCatalog.named("nfs").programs()) {
      node.write("bin/" + program.name(), "#!/bin/sh\nexit 1\n", "rwx------");
    }
  }

  private static String nfs(String keys) {
    return """
    service disk { priority 20 leftover /d script start { text "#!/bin/sh\\n" } }
    service nfs { template nfs directory /d %s }
    """
        .formatted(keys);
  }

  private List<String> errors(String text) throws IOException {
    CopyPlan plan = node.plan(text);
    PlanCheck.run(plan);
    return plan.errors.stream().map(NodePlan.Finding::text).toList();
  }

  @Test
  void changedExportsAndThreadsOnlyReload() throws IOException {
    node.apply(nfs(SHARE));
    String more = SHARE + "export \"/d/a\\\\040b -ro 2001:db8::/64 *.example.com(rw) @staff\" ";

    assertThat(errors(nfs(more))).isEmpty();
    assertThat(node.apply(nfs(more))).containsExactly("nfs RELOAD");
    assertThat(node.apply(nfs(more + "threads 64"))).containsExactly("nfs RELOAD");
    assertThat(errors(nfs("export \"/d/share *(async)\"")).toString()).contains("async");
    assertThat(node.apply(nfs(more + "versions 4"))).containsExactly("nfs RESTART");
  }

  @Test
  void anExportedDefinitionHasTheExportsInTheirOrder() throws IOException, TemplateException {
    List<String> exports = IntStream.range(0, 12).mapToObj(n -> "/d/" + (20 - n) + " *").toList();
    node.apply(
        nfs(exports.stream().map("export \"%s\" "::formatted).collect(Collectors.joining())));
    var renderer = new ServiceRenderer(node.local().planner(node.read().configuration()));

    Entry exported =
        new ServiceExporter(renderer, new NodeName("a"))
            .export(GroupName.DEFAULT, FolderScan.of(node.path("services")).services().getLast());

    assertThat(Entries.all(exported.children(), "export")).map(Entries::text).isEqualTo(exports);
    assertThat(Entries.all(exported.children(), "settings")).isEmpty();
  }

  @Test
  void itsMountIsNotRemovedWithoutIt() throws IOException {
    node.apply(nfs(SHARE));

    assertThat(errors(nfs(SHARE).replaceFirst("service disk.*", "")))
        .containsExactly(
            "it uses /d, which disk would no longer provide. Change or remove nfs as well");
    assertThat(errors("group default { }")).isEmpty();
  }

  @Test
  void aMountThatItsDiskWouldHideIsRefused() throws IOException {
    node.apply(nfs(SHARE));

    assertThat(errors(nfs(SHARE) + "service logs { priority 1 leftover /d/logs }"))
        .singleElement()
        .asString()
        .startsWith("/d of disk would be mounted after /d/logs and hide it.");
  }

  @Test
  void aSecondServiceIsRefusedInAnyGroup() throws IOException {
    String both = nfs(SHARE) + "group other { " + nfs(SHARE).replace("/d", "/e") + " }";
    String refusal = "only one service from the template nfs, and this one has default/nfs";

    assertThat(errors(both).toString()).contains(refusal);
    node.apply(nfs(SHARE));
    assertThat(errors(both).toString()).contains(refusal);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          export "/d/x *(rw,async)"                   | async acknowledges writes
          export "/d/x -async *"                      | async acknowledges writes
          export "/d *(rw)"                           | the folder must be below /d
          export "/data *(rw)"                        | the folder must be below /d
          export "/d/x/../.. *(rw)"                   | the path must not hold
          export "/d/.koi-nfs/v4 *"                   | holds the clients' records
          export "/d/x"                               | expected a folder and its clients
          export "/d/x -rw"                           | it names no client
          export "/d/x 192.0.2.1 (rw)"                | (rw) would apply to every host
          export "/d/x *(rw, sync)"                   | expected CLIENT(OPTIONS), found '*(rw,'
          export "/d/x 192.0.2.0/33"                  | found '192.0.2.0/33'
          export "/d/x 192.0.2.256"                   | found '192.0.2.256'
          export "/d/x *(rww)"                        | unknown option or wrong value: 'rww'
          export "/d/x *(anonuid=me)"                 | unknown option or wrong value: 'anonuid=me'
          export "/d/x *(pnfs)"                       | does not support the option pnfs
          export "/d/x *(ro) *(rw)"                   | exported to * twice
          export "/d/x *(fsid=1)" export "/d/y *(fsid=1)" | /d/x has fsid=1 too
          export "/d/x *" versions 2                  | versions: expected
          export "/d/x *" addresses 192.0.2.10/24     | without a prefix
          export "/d/x *" lease_seconds 90            | grace_seconds: expected at least
          export "/d/x *" priority 10                 | with a lower priority number mounts /d
          export "/d/x *" settings { export "/d/y *" } | settings: expected threads
          """)
  void aWrongParameterIsNamed(String keys, String cause) throws IOException {
    assertThat(errors(nfs(keys))).singleElement().asString().contains(cause);
  }
}
