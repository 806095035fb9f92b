package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.render.GroupViews;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.UpgradeView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the commands for groups, packages and upgrades ask a daemon, and how they print its answer.
 */
class GroupCommandsTest {

  @TempDir Path folder;
  private Path conf;
  private FakeDaemon daemon;
  private volatile Response answer = Response.done("done");

  @BeforeEach
  void startDaemon() throws IOException {
    conf =
        Files.writeString(folder.resolve("koi.conf"), "node {\n  run_dir \"" + folder + "\"\n}\n");
    daemon = new FakeDaemon(folder, _ -> List.of(ApiJson.write(answer)));
  }

  @AfterEach
  void stopDaemon() throws IOException {
    daemon.close();
  }

  @Test
  void argumentsBecomeTheGroupAndTheNodeOfTheRequest() throws Exception {
    assertThat(asked("move db b")).isEqualTo(Request.ofGroup(Command.MOVE, "db", "b"));
    assertThat(asked("drain b")).isEqualTo(Request.about(Command.DRAIN, "b"));
    assertThat(asked("package start web"))
        .isEqualTo(Request.ofGroup(Command.PACKAGE_RUN, "web", null));
    assertThat(asked("package status")).isEqualTo(Request.of(Command.PACKAGE_STATUS));
    assertThat(asked("upgrade finalize")).isEqualTo(Request.of(Command.UPGRADE_FINALIZE));
  }

  @Test
  void theOrdersThatChooseAMasterMayAcceptDataLoss() throws Exception {
    assertThat(asked("promote b --accept-data-loss"))
        .isEqualTo(Request.about(Command.PROMOTE, "b").acceptingDataLoss());
    assertThat(asked("elect --group=db --accept-data-loss"))
        .isEqualTo(Request.ofGroup(Command.ELECT, "db", null).acceptingDataLoss());
    assertThat(asked("move db b --accept-data-loss"))
        .isEqualTo(Request.ofGroup(Command.MOVE, "db", "b").acceptingDataLoss());
    assertThat(asked("replica forget db c"))
        .isEqualTo(Request.ofGroup(Command.REPLICA_FORGET, "db", "c"));
    assertThat(Run.koi("-f", conf.toString(), "demote", "--accept-data-loss").code())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void bothParsersReadTheScopeOfOlderCommands() throws Exception {
    for (String joint : List.of(" ", "=")) { // only picocli reads --option=value
      assertThat(asked("promote b --group" + joint + "db"))
          .isEqualTo(Request.ofGroup(Command.PROMOTE, "db", "b"));
      assertThat(asked("maintenance on --node b --for" + joint + "48h"))
          .isEqualTo(Request.maintenance(true, null, "b", Duration.ofDays(2)));
    }
  }

  @Test
  void onlyThePlainStatusAsksForASummary() throws Exception {
    assertThat(asked("status").summary()).isTrue();
    for (String line : List.of("status -o json", "status -o wide", "status b", "tree")) {
      assertThat(asked(line).summary()).as(line).isFalse();
    }
  }

  @Test
  void failoversOffersTheGroupOptionOnlyForAName() {
    assertThat(koi("failovers web").err()).contains("`koi failovers --group web`");
    assertThat(koi("failovers 0").err()).doesNotContain("--group");
  }

  @Test
  void wrongArgumentsAreOneSentence() {
    Map.of(
            "move b",
                "takes a group and a node, such as: koi move db b; the group is `default` unless",
            "--group db drain b", "takes no --group",
            "kv get a --group db", "there is no option --group",
            "maintenance on --group db --node b", "takes --group or --node, not both",
            "maintenance off --for 2h", "--for is for maintenance on",
            "maintenance on --node b --for soon", "--for is a time of up to a year",
            "group show a/b", "not a group's name")
        .forEach((line, sentence) -> {
          Run run = koi(line);
          assertThat(run.err()).as(line).contains(sentence).hasLineCount(1);
          assertThat(run.code()).as(line).isEqualTo(ExitCode.USAGE);
        });
  }

  @Test
  void answersArePrintedAsTextOrAsTheirView() {
    answer = Response.groups(GroupViews.groups());
    assertThat(koi("group list -o json").out())
        .isEqualTo(ApiJson.write(GroupViews.groups()) + "\n");
    assertThat(koi("group show db").out()).startsWith("group      db\n");
    answer = Response.packages(GroupViews.packages(), ExitCode.FAILED);
    Run check = koi("package check");
    assertThat(check.out()).contains("CHECKSUM", "differs on b");
    assertThat(check.code()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aDaemonThatDoesNotKnowTheRequestIsNamedAsOlder() {
    answer = Response.refused(Refusal.MALFORMED, "there is no such command");
    assertThat(koi("drain b").err()).contains("runs an older koi");
  }

  @Test
  void finalizeFailsWhileTheLeaderIsOlderThanAnotherNode() throws IOException {
    for (int[] levels : new int[][] {{2, 2}, {2, 3}, {3, 3}, {3, 4}}) {
      int level = levels[0];
      int ofB = levels[1];
      List<UpgradeView.Node> nodes =
          List.of(
              new UpgradeView.Node("a", "voter", "0.1.0", level, true),
              new UpgradeView.Node("b", "voter", "0.2.0", ofB, true));
      Response status = Response.upgrade(new UpgradeView(1, level, level, nodes, List.of()));
      Response already = Response.done("The cluster is at feature level " + level + " already.");
      daemon.close();
      Files.deleteIfExists(folder.resolve("koi.sock"));
      daemon =
          new FakeDaemon(
              folder, line -> List.of(ApiJson.write(line.contains("finalize") ? already : status)));

      Run finalize = koi("upgrade finalize");
      assertThat(finalize.code()).isEqualTo(ofB == level ? ExitCode.DONE : ExitCode.FAILED);
      assertThat(finalize.err().contains("older koi than b")).isEqualTo(ofB > level);
      assertThat(koi("upgrade status").out().contains("older koi than b")).isEqualTo(ofB > level);
    }
  }

  @Test
  void aTimelineIsNotSentToALeaderThatMayIgnoreIt() throws Exception {
    answer = Response.upgrade(new UpgradeView(1, 3, 3, List.of(), List.of()));
    Run run = koi("replica restore --to latest --timeline 2 --yes");
    assertThat(ApiJson.request(daemon.order()).command()).isEqualTo(Command.UPGRADE_STATUS);
    assertThat(run.err()).contains("`koi upgrade finalize`", "new cluster");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
  }

  @Test
  void aRollOutIsAttendedOnlyOnATerminalAndWithoutYes() throws Exception {
    answer = Response.refused(Refusal.FAILED, "no");
    Run.fed("", true, "-f", conf.toString(), "restart", "db");
    assertThat(daemon.order()).contains("attended");
    Run.fed("", true, "-f", conf.toString(), "restart", "db", "--yes");
    assertThat(daemon.order()).doesNotContain("attended");
    Run.fed("", false, "-f", conf.toString(), "restart", "db");
    assertThat(daemon.order()).doesNotContain("attended");
  }

  @Test
  void aPersonConfirmsWhatCannotBeUndone() {
    Run run = Run.fed("n\n", true, "-f", conf.toString(), "upgrade", "finalize");
    assertThat(run.err()).contains("[y/N]", "nothing is changed");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
  }

  /** An order that takes long also asks for the status, which is skipped. */
  private Request asked(String line) throws Exception {
    assertThat(koi(line).code()).as(line).isZero();
    Request request;
    do {
      request = ApiJson.request(daemon.order());
    } while (request.command() == Command.STATUS && !line.matches("status.*|tree"));
    return request;
  }

  private Run koi(String line) {
    List<String> words = new ArrayList<>(List.of("-f", conf.toString()));
    words.addAll(List.of(line.split(" ", -1)));
    return Run.koi(words.toArray(String[]::new));
  }
}
