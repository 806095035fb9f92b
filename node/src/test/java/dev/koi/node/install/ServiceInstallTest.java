package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.DefinitionDrift;
import dev.koi.core.message.ServiceDigest;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.Target;
import dev.koi.node.port.Event;
import dev.koi.node.real.ServiceFolder;
import dev.koi.services.FolderScan;
import dev.koi.services.TemplateStamp;
import dev.koi.services.definition.Definition;
import dev.koi.services.template.GroupFolders;
import dev.koi.services.template.InstalledScripts;
import dev.koi.services.template.NodeRefresh;
import dev.koi.services.template.ServiceRefresh;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a definition does to the services' folders. */
class ServiceInstallTest {

  private static final String APP = "services/app";
  private static final String NOTHING = "group default { }";
  private static final String WEB = "services/60-web";

  private TestNode node;

  @BeforeEach
  void makeNode(@TempDir Path folder) throws IOException {
    node = new TestNode(folder, "");
  }

  private static String app(String more) {
    return "service app { script start { text \"#!/bin/sh\\n\" } " + more + " }";
  }

  private String nginx() throws IOException {
    return "service web { template nginx nginx /bin/sh config %s }"
        .formatted(node.write("nginx.conf", ""));
  }

  private String redis(String more) {
    return "service db { template redis server /bin/sh cli /bin/sh user %s data %s %s }"
        .formatted(System.getProperty("user.name"), node.path("data"), more);
  }

  @Test
  void eachChangeDoesNoMoreThanItNeeds() throws IOException {
    String files = "script reload { text x } file a { text 1 } ";
    assertThat(node.apply(app(files))).containsExactly("app ADD");
    assertThat(node.apply(app(files))).isEmpty();
    assertThat(node.apply(app(files + "fall 1"))).containsExactly("app KEEP");
    assertThat(node.apply(app(files + "fall 2"))).containsExactly("app UPDATE");
    assertThat(node.apply(app(files.replace("1", "2")))).containsExactly("app RELOAD");
    assertThat(node.apply(app(files + "priority 7"))).containsExactly("app RESTART");
    assertThat(node.tree("services"))
        .containsOnlyKeys("07-app/.cluster", "07-app/a", "07-app/reload", "07-app/start");
    assertThat(node.apply(NOTHING)).containsExactly("app REMOVE");
    assertThat(node.path("services")).isEmptyDirectory();
  }

  @Test
  void changedNetworksOfPostgresqlOnlyReloadIt() throws IOException {
    Path program = node.write("bin/postgres", "#!/bin/sh\n", "rwx------");
    String text =
        "service db { template postgresql postgres %s user %s %%s }"
            .formatted(program, System.getProperty("user.name"));
    node.apply(text.formatted(""));
    assertThat(node.apply(text.formatted("peers 10.0.0.0/8"))).containsExactly("db RELOAD");
    assertThat(node.apply(text.formatted("clients 10.0.0.0/8"))).containsExactly("db RELOAD");
    assertThat(node.apply(text.formatted("listen 10.0.0.1"))).containsExactly("db RESTART");
  }

  @Test
  void aCheckKnowsTheMountsThatTheGroupHasAfterTheChange() throws IOException {
    String mount = "service %s { priority %d leftover /srv/%1$s }\n";
    String kept = mount.formatted("kept", 10);
    node.apply(kept + mount.formatted("removed", 10));
    String validate = "script validate { text \"#!/bin/sh\\necho $KOI_GROUP_MOUNTS; exit 1\" }";
    String added = mount.formatted("new", 20) + mount.formatted("later", 40);
    CopyPlan plan = node.plan(app("priority 30 " + validate) + kept + added);

    PlanCheck.run(plan);

    assertThat(plan.errors).map(NodePlan.Finding::text).containsExactly("/srv/kept /srv/new");
  }

  @Test
  void validateIsToldWhatTheDefinitionChanges() throws IOException {
    String text =
        app(
            "script validate { text \"#!/bin/sh\\necho ${KOI_CHANGED-all} $KOI_CATCH_UP; exit 1\" }"
                + " file a { text 1 } secret b { text %d } environment { X 1 Y %<d }"
                + " settings { p 1 q %<d }");
    CopyPlan added = node.plan(text.formatted(1));
    PlanCheck.run(added);
    assertThat(added.errors).map(NodePlan.Finding::text).containsExactly("all 0");

    node.apply(text.formatted(1));
    node.write(APP + "/a", "edited");
    CopyPlan changed = node.plan(text.formatted(2));
    PlanCheck.run(changed);
    assertThat(changed.errors).map(NodePlan.Finding::text).containsExactly("Y b settings.q 0");
  }

  @Test
  void aRankingCheckGetsANewScriptWithoutARestart() throws IOException {
    String check = "service app { script status { text %s } on_failure %s }";
    node.apply(check.formatted("old", "fail"));
    assertThat(node.apply(check.formatted("old", "rank"))).containsExactly("app UPDATE");
    assertThat(node.apply(check.formatted("new", "rank"))).containsExactly("app UPDATE");
    assertThat(node.tree(APP).get("status")).endsWith(" new");
    assertThat(node.apply(check.formatted("old", "fail"))).containsExactly("app RESTART");
  }

  @Test
  void aUnitIsReloadedOnlyIfSystemdCanAndForChangedFilesOnlyIfItConfirmsThat() throws IOException {
    String unit = "service app { type systemd unit app.service file a { text %d } }";
    var reload =
        Target.of(
            1,
            Operation.of(Operation.Verb.RELOAD, new ServiceName("app"), null, null),
            RolloutOptions.DEFAULT);
    node.write(
        "bin/systemctl", "#!/bin/sh\necho CanReload=yes\necho Type=notify-reload\n", "rwx------");
    node.apply(unit.formatted(0));
    assertThat(node.apply(unit.formatted(1))).containsExactly("app RELOAD");

    node.write("bin/systemctl", "#!/bin/sh\necho CanReload=yes\necho Type=forking\n", "rwx------");
    assertThat(node.apply(unit.formatted(2))).containsExactly("app RESTART");
    assertThat(OperationPlan.of(node.local(), reload, true).errors()).isEmpty();

    node.write("bin/systemctl", "#!/bin/sh\necho CanReload=no\n", "rwx------");
    assertThat(node.apply(unit.formatted(3))).containsExactly("app RESTART");
    assertThat(OperationPlan.of(node.local(), reload, true).errors().toString())
        .contains("app.service has no ExecReload=", "koi restart app");
  }

  @Test
  void filesWithSecretsAreClosed() throws IOException {
    node.apply(
        app("secret a/key { text hunter } environment { PASSWORD hunter }")
            + "\nnotify { slack http://127.0.0.1/hunter }");
    assertThat(node.tree("").values().stream().filter(file -> file.contains("hunter")))
        .hasSize(3)
        .allMatch(file -> file.startsWith("rw------- "));
  }

  @Test
  void anEditIsKeptAsACopyAndOnlyARollOutReplacesIt() throws IOException {
    String text = app("file a { text 1 }");
    node.apply(text);
    node.write(APP + "/a", "edited");
    assertThat(node.plan(TestNode.parse(text), Target.Mode.CATCH_UP, 1).services).isEmpty();
    node.apply(text);
    assertThat(node.tree(APP))
        .containsEntry("a", "rw-r--r-- 1")
        .containsEntry("a.1.bak", "rw-r--r-- edited");
  }

  @Test
  void restoringAFileIsAnUpdateAndNamesTheCopy() throws IOException {
    String text = app("fall 2");
    node.apply(text);
    Path file = node.path(APP + "/service.conf");
    for (String copy : List.of(file + ".1.bak", file + ".2.bak")) {
      Files.writeString(file, Files.readString(file) + "\n; mine\n");
      CopyPlan plan = node.plan(text);
      assertThat(plan.warnings).singleElement().asString().endsWith("saved as " + copy);
      assertThat(node.install(plan)).containsExactly("app UPDATE");
      assertThat(Path.of(copy)).content().contains("mine");
    }
    assertThat(node.plan(app("fall 3")).warnings).isEmpty();
  }

  @Test
  void aServiceGetsItsOwnFilesBackButNoScriptOfTheRemovedOne() throws IOException {
    node.apply(app("script promote { text old }"));
    node.write(APP + "/data/db", "mine");
    node.write(APP + "/promote", "edited");
    node.apply(NOTHING);
    assertThat(FolderScan.of(node.path("services")).services()).isEmpty();
    node.apply(app(""));
    assertThat(node.tree(APP)).containsOnlyKeys(".cluster", "start", "data/db", "promote.1.bak");
  }

  @Test
  void theLatestOfTwoRemovedServicesIsPutBack() throws IOException {
    node.apply(app(""));
    node.write("services/.removed.app/db", "older");
    node.write(APP + "/db", "latest");
    node.apply(NOTHING);
    node.apply(app(""));
    assertThat(node.path(APP + "/db")).hasContent("latest");
    assertThat(node.path("services/.removed.app.1/db")).hasContent("older");
  }

  @Test
  void aCopyOfAServiceIsALocalOne() throws IOException {
    String text = app("") + "\ngroup web { }";
    node.apply(text);
    for (String copy : List.of("services/app2", "services/app~", "groups/web/app")) {
      for (String name : List.of("/start", "/.cluster")) {
        node.write(copy + name, Files.readString(node.path(APP + name)), "rwxr-xr-x");
      }
    }
    assertThat(node.apply(text)).isEmpty();
  }

  @Test
  void aFileAFolderAndALinkReplaceEachOther() throws IOException {
    String real = "file real/a { text kept } ";
    for (String form :
        List.of(
            "file c { text 1 }",
            "file c/a { text 2 }",
            "link c { to real }",
            "file c/a { text 3 }")) {
      node.apply(app(real + form));
    }
    assertThat(node.tree(APP))
        .containsEntry("real/a", "rw-r--r-- kept")
        .containsEntry("c/a", "rw-r--r-- 3");
  }

  @Test
  void whatTheServiceLeftInTheWayRefusesThePlan() throws IOException {
    node.apply(app(""));
    node.write(APP + "/file", "mine");
    node.write(APP + "/folder/db", "mine");
    Files.createSymbolicLink(node.path(APP + "/link"), node.root);
    for (String name : List.of("file/a", "folder", "link/a")) {
      assertThat(node.errors(app("file " + name + " { text 1 }")))
          .singleElement()
          .asString()
          .contains("is in the way of " + name);
    }
    node.apply(app("priority 1"));
    node.write("services/02-app/start", "another");
    assertThat(node.errors(app("priority 2"))).singleElement().asString().contains("02-app");
  }

  @Test
  void nothingIsWrittenOrDeletedThroughALink() throws IOException {
    for (String name : List.of("changed", "removed")) {
      node.apply(app("file b { text 1 } file " + name + "/a { text 1 }"));
      Path inner = node.path(APP + "/" + name);
      Path outside = Files.move(inner, node.path(name));
      Files.createSymbolicLink(inner, outside);
      Files.delete(node.path(APP + "/b"));
      Files.createSymbolicLink(node.path(APP + "/b"), outside.resolve("a"));
      node.apply(name.equals("removed") ? NOTHING : app("file b { text 2 }"));
      assertThat(node.tree(name)).isEqualTo(Map.of("a", "rw-r--r-- 1"));
    }
  }

  @Test
  void anEqualLocalServiceIsAdoptedAndReleasedAgain() throws IOException {
    node.write(APP + "/start", "#!/bin/sh\n", "rwxr-xr-x");
    node.write(APP + "/service.conf", "type script ; mine\nfall 2\n");
    node.write(APP + "/.template", "template nginx {\n start 00\n}\n");
    node.write("services/single", "#!/bin/sh\n", "rwxr-xr-x");
    Map<String, String> before = node.tree("services");
    assertThat(node.errors(app("fall 3")))
        .singleElement()
        .asString()
        .contains("it is also a local service", "service.conf");
    LocalExport export = LocalExport.of(node.local());
    assertThat(export.warnings()).singleElement().asString().contains("single stays a local");
    assertThat(node.apply(export.definition().text())).containsExactly("app ADOPT");
    assertThat(TemplateStamp.read(node.path(APP))).isEmpty();
    assertThat(node.install(node.plan(Definition.EMPTY, Target.Mode.TAKE_BACK, 0)))
        .containsExactly("app RELEASE");
    assertThat(node.tree("services")).isEqualTo(before);
  }

  @Test
  void anExportWarnsThatAClosedServiceConfBecomesReadable() throws IOException {
    node.write(APP + "/start", "#!/bin/sh\n", "rwxr-xr-x");
    node.write(APP + "/service.conf", "type script\nenvironment { PIN 1234 }\n", "rw-------");
    assertThat(LocalExport.of(node.local()).warnings())
        .singleElement()
        .asString()
        .contains("service.conf is closed to others");
  }

  @Test
  void aLocalServiceWithEditedScriptsOrOtherPasswordsIsNotAdoptedAsATemplate() throws IOException {
    node.apply(redis(""));
    Files.delete(node.path("services/50-db/.cluster"));
    assertThat(LocalExport.of(node.local()).definition().text()).contains("template redis");
    node.write("services/50-db/secrets/client", "mine\n", "rw-------");
    assertThat(node.errors(LocalExport.of(node.local()).definition().text())).isEmpty();
    node.write("services/50-db/health.sh", "edited");
    assertThat(node.errors(redis("")))
        .singleElement()
        .asString()
        .contains("health.sh", "secrets/client");
  }

  @Test
  void aTemplatesPasswordReturnsWhenTheDefinitionDropsItsOwn() throws IOException {
    Path password = node.path("services/50-db/secrets/client");
    node.apply(redis(""));
    String derived = Files.readString(password);
    node.apply(redis("secret secrets/client { text own }"));
    assertThat(password).hasContent("own");
    node.apply(redis(""));
    assertThat(password).hasContent(derived);
  }

  @Test
  void aGainedActionYieldsToTheDefinitionsFileAndReturns() throws Exception {
    String own = "script reload { text mine } file impact/a { text 1 } file tls/ca.crt { text 2 }";
    node.apply(redis(own));
    Map<String, String> added = node.tree("services");
    assertThat(added.get("50-db/reload")).endsWith(" mine");
    assertThat(added).containsKeys("50-db/impact/a", "50-db/tls/ca.crt");
    assertThat(ServiceRefresh.run(firstService())).isEmpty();
    assertThat(node.apply(redis(own.replace("2", "3")))).containsExactly("db RELOAD");
    node.apply(NOTHING);
    assertThat(node.tree("services").keySet()).allMatch(name -> name.contains("/secrets/"));

    node.apply(redis(""));
    Map<String, String> plain = node.tree("services");
    plain.remove("50-db/.cluster");
    node.apply(redis("script reload { text mine }"));
    assertThat(node.tree("services/50-db").keySet()).noneMatch(name -> name.endsWith(".bak"));
    assertThat(ServiceRefresh.run(firstService())).isEmpty();
    assertThat(node.path("services/50-db/reload")).hasContent("mine");
    node.apply(redis(""));
    assertThat(node.tree("services")).containsAllEntriesOf(plain).hasSize(plain.size() + 1);
  }

  @Test
  void aGainedActionYieldsToALocalFileAtAnUpgradeAndInAnExport() throws Exception {
    node.apply(redis(""));
    Path folder = node.path("services/50-db");
    Files.delete(folder.resolve(".cluster"));
    String stamp = Files.readString(folder.resolve(".template"));
    node.write("services/50-db/.template", stamp.replaceAll(" +(impact|reload) .*\n", ""));
    Files.delete(folder.resolve("impact"));
    node.write("services/50-db/reload", "mine", "rwxr-xr-x");

    GroupFolders groups = new GroupFolders(node.read().configuration(), node.read().name());
    assertThat(NodeRefresh.run(groups, List.of("default"), IOException::toString).notes())
        .containsExactly("Refreshed the scripts of db in group default.");
    assertThat(folder.resolve("reload")).hasContent("mine");
    assertThat(folder.resolve("impact")).isExecutable();
    assertThat(LocalExport.of(node.local()).definition().text())
        .contains("template redis", "script reload")
        .doesNotContain("impact");

    Files.delete(folder.resolve("reload"));
    ServiceRefresh.run(firstService());
    assertThat(folder.resolve(".template")).hasContent(stamp);
  }

  @Test
  void aGainedLinkYieldsToo() throws Exception {
    Path folder = node.path("services/60-box");
    node.write("services/60-box/.template", "template container {\n}\n");
    node.write("services/60-box/probe", "mine", "rwxr-xr-x");
    assertThat(InstalledScripts.in(folder).template().fileNames())
        .contains("service", "status")
        .doesNotContain("probe");
    Files.delete(folder.resolve("probe"));
    Files.createSymbolicLink(folder.resolve("probe"), Path.of("service"));
    assertThat(InstalledScripts.in(folder).own()).isEmpty();
  }

  private FolderScan.Service firstService() throws Exception {
    return new GroupFolders(node.read().configuration(), node.read().name())
        .services("default")
        .getFirst();
  }

  @Test
  void noScriptOfTheFormerTemplateStays() throws IOException {
    node.apply(nginx());
    node.write(WEB + "/service", "edited", "rwxr-xr-x");
    node.apply("service web { template run command /bin/true }");
    assertThat(node.tree(WEB))
        .containsOnlyKeys(".cluster", ".template", "service.conf", "service.1.bak");
  }

  @Test
  void anUpgradeRefreshesATemplateAndLeavesTheDefinitionsFiles() throws Exception {
    String text = nginx().replace(" }", " file own { text 1 } }\n") + app("");
    node.apply(text);
    Map<String, String> current = node.tree("services");
    TemplateStamp stamp = TemplateStamp.read(node.path(WEB)).orElseThrow();
    String older = TemplateStamp.hash("older".getBytes(StandardCharsets.UTF_8));
    node.write(WEB + "/common.sh", "older");
    node.write(WEB + "/.template", stamp.text().replace(stamp.hashes().get("common.sh"), older));
    assertThat(node.plan(text).services).isEmpty();
    GroupFolders groups = new GroupFolders(node.read().configuration(), node.read().name());
    assertThat(NodeRefresh.run(groups, List.of("default"), IOException::toString))
        .isEqualTo(
            new NodeRefresh(List.of("Refreshed the scripts of web in group default."), List.of()));
    assertThat(ServiceRefresh.run(groups.services("default").getFirst())).isEmpty();
    assertThat(node.tree("services")).isEqualTo(current);
    assertThat(node.plan(text).services).isEmpty();
  }

  @Test
  void anEditIsReportedAndNoReloadOrRestartPutsItIntoForce() throws IOException {
    String text = app("script reload { text x } file rules { text 1 }");
    node.apply(text);
    node.write(APP + "/rules", "edited");

    assertThat(errorsOf(Operation.Verb.RELOAD))
        .singleElement()
        .asString()
        .contains("edit of rules");
    assertThat(errorsOf(Operation.Verb.RESTART)).hasSize(1);
    var found =
        (Event.Found)
            new ServiceFolder(GroupName.DEFAULT, node.path("services"), node.root, null).scan();
    assertThat(found.digests()).singleElement().matches(ServiceDigest::drifted);
    ServiceProblem problem = found.problems().getLast();
    assertThat(DefinitionDrift.at(3, problem).impact()).isEqualTo(ServiceProblem.Impact.NOTICE);
    assertThat(DefinitionDrift.at(4, problem).impact()).isEqualTo(ServiceProblem.Impact.DEGRADED);

    node.apply(text);
    assertThat(errorsOf(Operation.Verb.RELOAD)).isEmpty();
  }

  private List<NodePlan.Finding> errorsOf(Operation.Verb verb) throws IOException {
    Operation operation = Operation.of(verb, new ServiceName("app"), null, null);
    return OperationPlan.refusingEdits(
            node.local(), Target.of(1, operation, RolloutOptions.DEFAULT), true)
        .errors();
  }
}
