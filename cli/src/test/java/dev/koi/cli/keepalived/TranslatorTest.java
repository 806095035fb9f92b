package dev.koi.cli.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.koi.cli.keepalived.Finding.Kind;
import dev.koi.cli.keepalived.Translation.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TranslatorTest {

  private static final String SCRIPT = "vrrp_script up {\nscript /bin/true\nweight -5\n}\n";

  private static final String EVERYTHING =
      """
      $NET=192.0.2
      global_defs {
        script_user nobody
        smtp_server 192.0.2.25
      }
      vrrp_script up {
        script "/bin/test -e '/run/a b'"
        interval 2
        fall 3
      }
      vrrp_track_process proxy {
        process haproxy
        delay 2
      }
      vrrp_track_file level {
        file /run/level
      }
      vrrp_sync_group both {
        group {
          outer
          inner
        }
        notify /bin/true root
        track_interface {
          eth3 weight 4
        }
      }
      vrrp_instance outer {
        interface eth0
        virtual_router_id 1
        @a priority 150
        @b priority 100
        preempt_delay 30
        authentication {
          auth_pass hunter22
        }
        virtual_ipaddress {
          ${NET}.10/24 label eth0:web
        }
        virtual_ipaddress_excluded {
          2001:db8::10
        }
        virtual_routes {
          src 192.0.2.10 to 203.0.113.0/24 gw 192.0.2.1 table 7
          blackhole 10.0.0.0/8
        }
        track_script {
          up
        }
        track_process {
          proxy
        }
        track_file {
          level weight 0
        }
      }
      vrrp_instance inner {
        interface eth1
        virtual_router_id 1
        virtual_ipaddress {
          198.51.100.7 dev eth2 brd +
        }
      }
      """;

  @TempDir Path folder;

  private static String instance(String lines) {
    return "vrrp_instance web {\ninterface eth0\nvirtual_router_id 5\n"
        + "virtual_ipaddress { 192.0.2.10/24 }\n"
        + lines
        + "\n}\n";
  }

  /** The files of the nodes a, b and so on. */
  private Translation translate(String... texts) throws IOException, ImportException {
    List<String> files = new ArrayList<>();
    for (String text : texts) {
      Path file = folder.resolve((char) ('a' + files.size()) + ".conf");
      files.add(Files.writeString(file, text).toString());
    }
    return Translator.translate(NodeFile.of(files));
  }

  private static String definition(Translation translation) {
    return DefinitionText.of(translation.groups(), Set.of(Purpose.values()))
        .replaceAll("\\s+", " ");
  }

  private static void assertHas(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), part + " is not in: " + text);
    }
  }

  private static List<Integer> lines(Translation translation, Kind kind) {
    return translation.findings().stream()
        .filter(each -> each.kind() == kind)
        .map(each -> each.place().line())
        .distinct()
        .toList();
  }

  @Test
  void aCheckOfMysqlOrMariadbPointsToTheTemplate() throws Exception {
    Map<String, Boolean> checks =
        Map.of(
            "vrrp_script up {\nscript /etc/check_MySQL.sh\n}\n", true,
            "vrrp_script up {\nscript \"/bin/nc -z localhost 3306\"\n}\n", true,
            "vrrp_track_process up {\nprocess mariadbd\n}\n", true,
            "vrrp_script up {\nscript \"/bin/nc -z localhost 33060\"\n}\n", false);
    for (Map.Entry<String, Boolean> check : checks.entrySet()) {
      String kind = check.getKey().startsWith("vrrp_script") ? "script" : "process";
      Translation translation = translate(check.getKey() + instance("track_" + kind + " { up }"));
      String findings = translation.findings().toString();
      assertEquals(check.getValue(), findings.contains("docs/mariadb/existing.md"), findings);
    }
  }

  @Test
  void aSyncGroupBecomesOneGroupThatKoiAccepts() throws Exception {
    Translation translation = translate(EVERYTHING);
    assertHas(
        definition(translation),
        "group both { runners \"a, b\" prefer \"a, b\" failback \"after 30s\"",
        "service up { priority 10 status_interval 2s status_timeout 2s fall 3 secret commands.sh",
        "service process-proxy { priority 10 status_interval 1s fall 3 rise 3",
        "service file-level {",
        "service link-eth3 { priority 10 type link interface eth3 on_failure rank }",
        "service links { priority 10 type link interface eth1 }",
        "address \"192.0.2.10/24 dev eth0 label eth0:web\" address \"2001:db8::10/128 dev eth0\"",
        "address \"198.51.100.7/32 dev eth2\"",
        "route \"203.0.113.0/24 src 192.0.2.10 via 192.0.2.1 table 7\"");
    assertEquals(List.of(4, 45), lines(translation, Kind.NOT_TRANSLATED));
    assertTrue(lines(translation, Kind.DIFFERENT).containsAll(List.of(25, 61)));
    Path out = folder.resolve("out");
    DefinitionWriter.write(translation, out);
    assertEquals(
        "expect_success nobody '' /bin/test -e '/run/a b'\n",
        Files.readString(out.resolve("commands/both/up.sh")));
    assertHas(
        Files.readString(out.resolve("commands/both/notify.sh")),
        "on FAULT root '' /bin/true GROUP both FAULT 0\n");
    assertFalse(Files.readString(out.resolve("report.txt")).contains("hunter22"));
    assertFalse(Files.readString(out.resolve("checks.conf")).contains("type vip"));
  }

  @Test
  void theNodeWithTheHighestPriorityDecidesOnFailback() throws Exception {
    String low = instance("priority 50");
    assertHas(definition(translate(low, instance(""))), "prefer \"b, a\" failback \"after 1s\"");
    assertHas(definition(translate(low, instance("nopreempt"))), "prefer \"b, a\" service");
    assertHas(definition(translate(low, instance("state MASTER\nnopreempt"))), "failback");
    assertHas(definition(translate(low, low)), "runners \"a, b\" service");
    assertHas(definition(translate(low)), "group web { service");
  }

  @Test
  void whatDiffersBetweenNodesIsWrittenForEach() throws Exception {
    Translation translation =
        translate(
            SCRIPT + instance("track_script { up }"),
            instance("").replace("eth0", "ens3").replace("web", "other"));
    assertEquals(1, translation.groups().size());
    assertHas(
        definition(translation),
        "node a { status_interval 1s status_timeout 1s on_failure rank file commands.sh",
        "node b { address \"192.0.2.10/24 dev ens3\" }");
    DefinitionWriter.write(translation, folder.resolve("out"));
  }

  @Test
  void whatKeepalivedIgnoresIsListedAndNotTranslated() throws Exception {
    for (String text :
        List.of(
            instance("track_script { up }") + SCRIPT,
            SCRIPT + instance("priority 255\ntrack_script { up }"),
            SCRIPT + instance("track_script { up }") + "vrrp_sync_group g { group { web } }",
            instance("notify /bin/a ; /bin/b"))) {
      Translation translation = translate(text);
      assertEquals(1, translation.groups().getFirst().services().size(), text);
      assertHas(ReportText.exceptions(translation.findings()), "keepalived", " it too");
    }
  }

  @Test
  void aNotifyScriptMayAskForSupplementaryGroups() throws Exception {
    Translation translation =
        translate(
            "global_defs { set_supplementary_groups }\n"
                + instance("notify_master /bin/a www :adm\nnotify_stop /bin/b www :"));
    assertEquals(List.of(1), lines(translation, Kind.NOT_TRANSLATED));
    assertHas(ReportText.exceptions(translation.findings()), "USER :GROUP");
    DefinitionWriter.write(translation, folder.resolve("out"));
    assertHas(
        Files.readString(folder.resolve("out/commands/web/notify.sh")),
        "on MASTER www :adm /bin/a\n",
        "on STOP www : /bin/b\n");
  }

  @Test
  void whatKeepalivedRejectsIsRefusedWithoutItsSecrets() {
    Map.of(
            instance("priority"),
            "a.conf:5: priority: a value is missing",
            instance("priority 256"),
            "a.conf:5: priority: expected a whole number from 1 to 255",
            instance("").replace("virtual_router_id 5", ""),
            "it has no virtual_router_id",
            instance("").replace("interface eth0", ""),
            "it has no interface",
            instance("").replace("192.0.2.10", "VIP"),
            "a.conf:4: virtual_ipaddress: expected an IP",
            instance("") + instance("").replace("web", "x"),
            "the same virtual_router_id",
            instance("virtual_ipadress { }"),
            "did you mean virtual_ipaddress?",
            instance("strict_mode\nunicast_peer { 192.0.2.2 }"),
            "strict mode",
            instance("authentication { auth_pass \"hunter22 }"),
            "a.conf:5: a double quote",
            "global_defs { }",
            "has no vrrp_instance")
        .forEach((text, cause) -> {
          String message =
              String.valueOf(
                  assertThrows(ImportException.class, () -> translate(text)).getMessage());
          assertHas(message, cause);
          assertFalse(message.contains("hunter22"), message);
        });
  }

  @Test
  void anExistingFolderIsLeftAlone() throws Exception {
    Translation translation = translate(instance(""));
    Path out = Files.createDirectory(folder.resolve("out"));
    assertThrows(IOException.class, () -> DefinitionWriter.write(translation, out));
    assertEquals(0, out.toFile().list().length);
    assertEquals(Set.of("a.conf", "out"), Set.of(folder.toFile().list()));
  }

  @Test
  void noInputCrashesItOrLosesALine() throws IOException {
    List<String> words =
        new ArrayList<>(List.of(EVERYTHING.replace("hunter22", "x").split("\\s+")));
    words.addAll(
        List.of("\"\"", "\\", "'", "@^a", "@", "$NET", "~SEQ(I,2)", "~LST(", "-1", "9999999999"));
    Random random = new Random(32);
    int accepted = 0;
    for (int round = 0; round < 300; round++) {
      List<String> lines = new ArrayList<>(EVERYTHING.lines().toList());
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        int at = random.nextInt(lines.size());
        String word = words.get(random.nextInt(words.size()));
        switch (random.nextInt(5)) {
          case 0 -> lines.remove(at);
          case 1 -> lines.add(at, lines.get(random.nextInt(lines.size())).replace("hunter22", "x"));
          case 2 -> lines.set(at, lines.get(at) + " " + word);
          case 3 -> lines.set(at, word + " " + lines.get(at));
          default -> lines.set(at, lines.get(at).replaceFirst("\\S+$", "") + word);
        }
      }
      String text = String.join("\n", lines);
      try {
        assertAccountedFor(lines, translate(text));
        accepted++;
      } catch (ImportException e) {
        assertHas(String.valueOf(e.getMessage()), "a.conf");
        assertFalse(String.valueOf(e.getMessage()).contains("hunter22"), text);
      }
    }
    assertTrue(accepted > 50, accepted + " accepted");
  }

  private void assertAccountedFor(List<String> lines, Translation translation) {
    String report = ReportText.complete(translation.findings());
    assertFalse(report.contains("hunter22"), report);
    for (int i = 0; i < lines.size(); i++) {
      Place place = new Place(folder.resolve("a.conf").toString(), i + 1);
      boolean empty = lines.get(i).matches("(@\\S*)?[\\s{}]*");
      assertTrue(
          empty || translation.findings().stream().anyMatch(each -> covers(each, place)),
          () -> place + " is dropped:\n" + String.join("\n", lines));
    }
  }

  private static boolean covers(Finding finding, Place other) {
    return finding.place().file().equals(other.file())
        && finding.place().line() <= other.line()
        && other.line() <= finding.lastLine();
  }
}
