package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.render.GroupViews;
import dev.koi.cli.render.Views;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.FailoversView;
import dev.koi.wire.api.ImpactView;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.WhyView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What each command that asks a daemon sends, prints and returns, compared with a recording. {@code
 * -Dkoi.rewrite=true} records it again. Of a long output only the first line is recorded: the tests
 * of package {@code render} cover the rest.
 */
class RecordedCommandsTest {

  private static final Path RECORDINGS = Path.of("src/test/resources/dev/koi/cli/command");

  /** Each command's name, a bar, and arguments with which it is valid. */
  private static final List<String> COMMANDS =
      list(
          """
          local|, status|, tree|, failures|, events|, why|, failovers|, simulate|--kill a, group list|,
          group show|db, promote|b, demote|, elect|, move|db b, replica forget|db c, start|, stop|, recover|,
          confirm-dead|b --yes --reason gone, maintenance|on, reconfigure|, drain|b, undrain|b,
          handover status|, upgrade status|, upgrade finalize|, package init|web, package run|web,
          package start|web, package stop|web, package status|, package check|, package remove|web, noop|,
          kv get|k, kv list|, kv set|k v, kv unset|k, kv if|k = v set w, kv cas|k 7 v, kv export|,
          kv import|--yes, member list|, member add|d, member remove|d --yes, member promote|d,
          member transfer|
          """);

  private static final List<String> OTHER_LINES =
      list(
          """
          status b, status zz, status a/b, tree b, events b, events -f a/koi.conf, events -n 0,
          events -n 5, events --since 10m, why db, why a/b, failovers 2, failovers 0, failovers x,
          failovers --group db, simulate, simulate --drain b, simulate --move db c, simulate --move db,
          simulate --maintenance, simulate --maintenance --group db, simulate --maintenance --node b,
          simulate --all, simulate --all --check, simulate --kill a --check, simulate --all --kill a,
          simulate --kill a --drain b, simulate --kill a --node b, simulate --move a b --move c d,
          simulate --kill a --kill b, group, group lst, move db, move db a/b, start b, stop b, recover b,
          reconfigure b, confirm-dead b, confirm-dead b --reason gone, maintenance off, maintenance maybe,
          maintenance on --node b --for 2h, maintenance on --group db --node b,
          maintenance off --group db --for 2h, maintenance on --for 2y, package, package status web,
          package check web, replica, upgrade, member, member remove d, member transfer b, kv, kv list k,
          kv export k, kv get k --stale, kv get a//b, kv set k -, kv set k -5, kv set k --5,
          kv set -- k --5, kv set k @file, kv if k -lt 5 set 6, kv if k ~ v set w, kv if k = v to w,
          kv cas k 7 --unset, kv cas k 7, kv cas k x v, kv import, kv import none.json --yes, kv watch a b,
          promote -- b, status -t soon, status -o xml, status -o, stauts, handover --no-wait,
          why --group db, move --group db b, move db b --group db, restart, drain b -w, kv get k -w,
          events -w, status --follow, status -p 1, simulate --kill-zone east, drain --zone east,
          undrain --zone east, drain b --zone east, drain --zone a/b
          """);

  /** They all end by themselves, so -w and --follow are not among them. */
  private static final List<String> OPTIONS =
      list(
          """
          --reason why, --no-wait, --timeout 30, -t 2, --force, --yes, --group db2, --node c, --for 1h,
          --accept-data-loss, --stale, --unset, -n 3, --since 1h, --kill b, --maintenance, -C, --id 7, --wat
          """);

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile boolean refuses;
  private volatile List<ImpactView> impacts = List.of();
  private Path conf;
  private FakeDaemon daemon;

  @BeforeEach
  void startDaemon() throws IOException {
    conf =
        Files.writeString(folder.resolve("koi.conf"), "node {\n  run_dir \"" + folder + "\"\n}\n");
    daemon = new FakeDaemon(folder, line -> List.of(ApiJson.write(answer(line))));
  }

  @AfterEach
  void stopDaemon() throws IOException {
    daemon.close();
  }

  @Test
  void eachCommandDoesWhatIsRecorded() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String command : COMMANDS) {
      String line = command.replace('|', ' ').strip();
      text.append(entry(line, "", false));
      text.append(entry(line + " -o json", "", false));
      refuses = true;
      text.append(entry(line, " (refused)", false));
      refuses = false;
      text.append(entry(line + " x y", "", false));
      if (!command.endsWith("|")) {
        text.append(entry(name(command), "", false));
      }
    }
    OTHER_LINES.forEach(line -> text.append(entry(line, "", false)));
    for (String line :
        List.of(
            "member remove d",
            "confirm-dead b --reason gone",
            "package remove web",
            "upgrade finalize")) {
      text.append(entry(line, " (on a terminal)", true));
    }
    check("commands.txt", text.toString());
  }

  @Test
  @Tag("slow")
  void eachOptionDoesWhatIsRecordedWithEachCommand() throws IOException {
    StringBuilder text = new StringBuilder();
    for (String option : OPTIONS) {
      for (String form : List.of("* " + option, option + " *", "* " + option.replace(' ', '='))) {
        Map<String, List<String>> commandsByEffect = new LinkedHashMap<>();
        for (String command : COMMANDS) {
          String line = command.replace('|', ' ').strip();
          String effect = difference(run(line, false), run(form.replace("*", line), false));
          commandsByEffect
              .computeIfAbsent(
                  effect.replace("koi " + name(command), "koi *"), _ -> new ArrayList<>())
              .add(name(command));
        }
        text.append("$ koi ").append(form).append('\n');
        commandsByEffect.forEach((effect, names) ->
            text.append("  " + String.join(", ", names) + "\n    " + effect + "\n"));
      }
    }
    check("options.txt", text.toString());
  }

  @Test
  void aMoveThatLosesSomethingSaysSoAndAsksOnlyAPerson() {
    for (String order : List.of("move db b", "promote b", "drain a", "drain --zone east")) {
      impacts = List.of(new ImpactView("a", "db", "db", "loses", "db on a would lose rows"));
      Outcome declined = run(order, true);
      assertThat(declined.run().err())
          .contains("warning: db on a would lose rows", "all the same? [y/N]");
      assertThat(declined.requests().getLast()).contains("command:simulate");
      assertThat(declined.run().code()).isOne();
      assertThat(run(order + " --yes", true).run().code()).isZero();
      Run script = run(order, false).run();
      assertThat(script.err()).startsWith("warning: db on a would lose rows\n");
      assertThat(script.code()).isZero();

      impacts = List.of(new ImpactView("a", "db", "db", "unknown", "koi does not know"));
      assertThat(run(order, true).run().err())
          .contains("note: koi does not know")
          .doesNotContain("[y/N]");
    }
  }

  private record Outcome(List<String> requests, Run run) {}

  private Outcome run(String line, boolean terminal) {
    requests.clear();
    String[] arguments =
        Stream.concat(Stream.of("--file", conf.toString()), Stream.of(line.split(" ", -1)))
            .toArray(String[]::new);
    String input = terminal ? "n\n" : "{\"key\":\"k\",\"value\":\"v\"}\n";
    Run run = Run.fed(input, terminal, arguments);
    return new Outcome(List.copyOf(requests), run);
  }

  private String entry(String line, String remark, boolean terminal) {
    Outcome outcome = run(line, terminal);
    StringBuilder text = new StringBuilder("$ koi " + line + remark + "\n");
    outcome.requests().forEach(request -> text.append("  sends " + request + "\n"));
    text.append(summary("out", outcome.run().out())).append(summary("err", outcome.run().err()));
    return text + "  exit " + outcome.run().code() + "\n";
  }

  private static String summary(String stream, String output) {
    String first = output.lines().findFirst().orElse("");
    String shown = stream.equals("out") && first.length() > 60 ? first.substring(0, 60) : first;
    return output.isEmpty() ? "" : "  " + stream + " " + shown.stripTrailing() + "\n";
  }

  /** The error, or the fields that the option adds to the requests. */
  private static String difference(Outcome plain, Outcome changed) {
    if (changed.requests().isEmpty()) {
      return "exit " + changed.run().code() + ": " + changed.run().err().strip();
    }
    List<String> fields = new ArrayList<>(fields(changed));
    fields.removeAll(fields(plain));
    return "exit " + changed.run().code() + ", sends " + fields;
  }

  private static List<String> fields(Outcome outcome) {
    return List.of(String.join("", outcome.requests()).split("[,{}]", -1));
  }

  private Response answer(String line) {
    requests.add(
        line.replaceAll("\"\\w+\":(null|false|0),?", "")
            .replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "UUID")
            .replace("\"", "")
            .replace(",}", "}"));
    if (refuses) {
      return Response.refused(Refusal.NO_QUORUM, "no quorum");
    }
    KvView.AsOf asOf = new KvView.AsOf(null, 7);
    KvView.Item item = new KvView.Item("k", "v", 7);
    try {
      return switch (ApiJson.request(line).command()) {
        case LOCAL -> Response.local(Views.local());
        case STATUS -> Response.status(Views.well());
        case FAILURES -> Response.failures(Views.failures());
        case EVENTS -> Response.events(new EventsView(1, "m", List.of()));
        case WHY ->
            Response.why(
                new WhyView(
                    1,
                    List.of(
                        new WhyView.Group("db", "a", "a is master", List.of(), List.of(), null))));
        case FAILOVERS -> Response.failovers(new FailoversView(1, List.of(), List.of()));
        case SIMULATE ->
            Response.simulate(
                new SimulationView(
                    1, "Nothing moves.", List.of(), List.of(), List.of(), null, impacts));
        case GROUP_LIST, GROUP_SHOW -> Response.groups(GroupViews.groups());
        case PACKAGE_STATUS -> Response.packages(GroupViews.packages(), 0);
        case PACKAGE_CHECK -> Response.packages(GroupViews.packages(), 1);
        case UPGRADE_STATUS -> Response.upgrade(GroupViews.upgrade(1, 2));
        case MEMBER_LIST -> Response.members(Views.members());
        case KV_GET -> Response.kv(KvView.of(item, asOf));
        case KV_LIST -> Response.kv(KvView.names(List.of("k"), null, asOf));
        case KV_EXPORT -> Response.kv(KvView.items(List.of(item), null, asOf));
        default -> Response.done("done");
      };
    } catch (MalformedRequest e) {
      return Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage()));
    }
  }

  private static String name(String command) {
    return command.substring(0, command.indexOf('|'));
  }

  private static List<String> list(String text) {
    return List.of(text.strip().split(",\\s+", -1));
  }

  private static void check(String name, String text) throws IOException {
    Path file = RECORDINGS.resolve(name);
    if (Boolean.getBoolean("koi.rewrite")) {
      Files.createDirectories(RECORDINGS);
      Files.writeString(file, text);
    }
    assertThat(text).isEqualTo(Files.readString(file));
  }
}
