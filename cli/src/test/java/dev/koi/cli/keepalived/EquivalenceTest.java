package dev.koi.cli.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.koi.cli.keepalived.Finding.Kind;
import dev.koi.cli.keepalived.Translation.Purpose;
import dev.koi.cli.keepalived.Translation.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The translation does what keepalived does with a file, or the report names the line. */
class EquivalenceTest {

  private static final String UP = "vrrp_script up { script /bin/true }\n";

  @TempDir Path folder;

  private final List<String> texts = new ArrayList<>();
  private Translation translation;

  private static String instance(String lines) {
    return "vrrp_instance web {\ninterface eth0\nvirtual_router_id 5\n"
        + "virtual_ipaddress { 192.0.2.10/24 }\n"
        + lines
        + "\n}\n";
  }

  /** Imports the files of the nodes a, b and so on, and returns the definition in one line. */
  private String translate(String... given) throws IOException, ImportException {
    texts.clear();
    List<String> files = new ArrayList<>();
    for (String text : given) {
      files.add(
          Files.writeString(folder.resolve((char) ('a' + texts.size()) + ".conf"), text) + "");
      texts.add(text);
    }
    translation = Translator.translate(NodeFile.of(files));
    return DefinitionText.of(translation.groups(), Set.of(Purpose.values()))
        .replaceAll("\\s+", " ");
  }

  private String commands(String service) {
    return translation.groups().getFirst().services().stream()
        .filter(each -> each.name().equals(service))
        .map(each -> each.byNode().firstEntry().getValue().commands())
        .findFirst()
        .orElseThrow();
  }

  private List<String> services() {
    return translation.groups().getFirst().services().stream().map(Service::name).toList();
  }

  /** About the last line of the first file that has {@code marker}. */
  private void assertListed(Kind kind, String marker, String explanation) {
    String text = texts.getFirst();
    long line = text.substring(0, text.lastIndexOf(marker) + 1).lines().count();
    assertTrue(
        translation.findings().stream()
            .anyMatch(f ->
                f.kind() == kind && f.place().line() == line && f.text().contains(explanation)),
        marker + " is not listed in:\n" + ReportText.complete(translation.findings()));
  }

  @Test
  void linkLocalAddressesAreLeftOutAndMayRepeat() throws Exception {
    String first = instance("").replace("192.0.2.10/24", "fe80::1/64\n2001:db8::1/64");
    String second = first.replace("web", "lan").replace("eth0", "eth1").replace("db8:", "db8:1:");
    String definition = translate(first + second);
    assertFalse(definition.contains("fe80"), definition);
    assertTrue(definition.contains("2001:db8:1::1/64 dev eth1"), definition);
    assertListed(Kind.NOT_TRANSLATED, "fe80", "link-local");
  }

  @Test
  void onlyExcludedAddressesMayBeOfAnotherFamily() throws Exception {
    String definition =
        translate(
            instance(
                "virtual_ipaddress { 2001:db8::1 }\nvirtual_ipaddress_excluded { 2001:db8::2 }"));
    assertFalse(definition.contains("2001:db8::1"), definition);
    assertTrue(definition.contains("2001:db8::2"), definition);
    assertListed(Kind.NOT_TRANSLATED, "2001:db8::1", "family");
  }

  @Test
  void aQuotedValueAddsNoOptions() throws Exception {
    String definition =
        translate(
            instance(
                "virtual_routes { 10.0.0.0/8 via \"192.0.2.1 table 9\" }\n"
                    + "virtual_ipaddress { 192.0.2.11 label \"a b\" }"));
    assertFalse(definition.contains("table"), definition);
    assertTrue(definition.contains("\"192.0.2.11/32 dev eth0\""), definition);
    assertListed(Kind.NOT_TRANSLATED, "table", "space");
    assertListed(Kind.DIFFERENT, "label", "without: label");
  }

  @Test
  void wordsAfterAValueAreListed() throws Exception {
    translate(
        "vrrp_script up { script /bin/true\ninterval 2 weight -20 }\n"
            + instance(
                "priority 90 nopreempt\nadvert_int 1 garp_master_delay 5\ntrack_script { up }"));
    for (String marker : List.of("interval", "priority", "advert_int")) {
      assertListed(Kind.NOT_TRANSLATED, marker, "further words");
    }
  }

  @Test
  void anInvisibleCharacterIsNamed() {
    ImportException refusal =
        assertThrows(ImportException.class, () -> translate(instance("\u00a0 priority 150")));
    assertTrue(refusal.getMessage().matches(".*a.conf:5: .*U\\+00A0.*"), refusal.getMessage());
  }

  @Test
  void scriptUserCountsOnlyBelowItsLine() throws Exception {
    translate(
        UP
            + "global_defs { script_user nobody }\n"
            + instance("track_script { up }\nnotify_stop /x"));
    assertEquals("expect_success '' '' /bin/true\n", commands("up"));
    assertTrue(commands("notify").endsWith("on STOP nobody '' /x\n"));
  }

  @Test
  void positiveWeightsCountForThePreferredNode() throws Exception {
    String raised = UP + instance("priority 90\ntrack_script { up weight 200 }");
    assertTrue(translate(instance("priority 100"), raised).contains("prefer \"b, a\""));
    assertTrue(translate(instance("priority 255"), raised).contains("prefer \"a, b\""));
  }

  @Test
  void aSyncGroupWithPriority255RequiresItsWeightedChecks() throws Exception {
    String group =
        """
        vrrp_sync_group g { group { web }
        track_script { up weight 5 }
        track_interface { eth1 weight 5 } }
        """;
    assertFalse(translate(UP + group + instance("state MASTER")).contains("on_failure rank"));
    assertEquals(List.of("up", "links", "address"), services());
    assertListed(Kind.DIFFERENT, "up weight", "255");
  }

  @Test
  void aRepeatedOrOwnEntryIsNotTracked() throws Exception {
    translate(UP + instance("track_script { up weight 5\nup }\ntrack_interface { eth0 weight 5 }"));
    assertEquals(List.of("up", "address"), services());
    assertListed(Kind.NOT_NEEDED, "up }", "already");
    assertListed(Kind.NOT_NEEDED, "eth0", "own interface");
  }

  @Test
  void theFirstProcessAndFileCount() throws Exception {
    translate(
        "vrrp_track_process p { process one\nprocess two }\n"
            + "track_file f { file /one\nfile /two\nweight 0\nweight 5 }\n"
            + instance("track_process { p }\ntrack_file { f }"));
    assertTrue(commands("process-p").endsWith(" one\n"));
    assertEquals("expect_number /one 1 -eq 0\n", commands("file-f"));
    assertListed(Kind.NOT_TRANSLATED, "/two", "another line");
  }

  @Test
  void strictModeChangesPreemption() throws Exception {
    String strict = "global_defs { vrrp_strict }\n";
    String low = instance("priority 50");
    String master = instance("state MASTER\npriority 100\nnopreempt");
    assertFalse(translate(strict + master, low).contains("failback"));
    assertTrue(translate(strict + instance("preempt_delay 60"), low).contains("\"after 1s\""));
  }

  @Test
  void whatDiffersAboutACheckIsListed() throws Exception {
    translate(
        "vrrp_script up { script /bin/true\ninterval 0.01\nrise 5 }\n"
            + instance("track_script { up }\nnotify /x"));
    assertListed(Kind.DIFFERENT, "interval", "100ms");
    assertListed(Kind.DIFFERENT, "rise", "400ms after each start");
    assertListed(Kind.DIFFERENT, "track_script", "every 10 s");
    assertListed(Kind.DIFFERENT, "notify", "configured priority");
  }

  @Test
  void aScriptThatStopsKeepalivedIsListed() throws Exception {
    Path script = folder.resolve("check.sh");
    String text = "vrrp_script up { script " + script + " }\n" + instance("track_script { up }");
    for (String line :
        List.of("systemctl stop keepalived", "/etc/init.d/keepalived stop", "pkill keepalived")) {
      Files.writeString(script, "#!/bin/sh\npidof nginx || " + line + "\n");
      translate(text);
      assertListed(Kind.DIFFERENT, "check.sh", "stops keepalived");
    }
    Files.writeString(script, "# pkill keepalived\nkillall -0 nginx >/var/log/keepalived.log\n");
    translate(text);
    assertFalse(ReportText.complete(translation.findings()).contains("stops keepalived"));
  }

  @Test
  void notifyScriptsHearOfADemotionAfterTheAddressesAreGone() {
    assertTrue(Purpose.NOTIFY.priority() < Purpose.ADDRESS.priority());
  }

  @Test
  void aCopyBesideTheInstalledFileStandsForTheSameFolder() throws Exception {
    Path copy = Files.createDirectories(folder.resolve("b/conf.d"));
    Files.writeString(copy.resolve("x.conf"), "script ${_PWD}/check.sh");
    Path file = Files.writeString(folder.resolve("b/k.conf"), "include /etc/keepalived/conf.d/*");
    NodeFile node = NodeFile.of(List.of("a=/etc/keepalived/none.conf", "b=" + file)).getLast();
    assertEquals(
        "script /etc/keepalived/conf.d/check.sh",
        new Preprocessor(node, new Findings()).read().getFirst().text());
  }

  @Test
  void everyGlobalKeywordHasAReason() throws Exception {
    translate(
        "global_defs { checker_priority 1\nreload_file /x\nnftables_counters }" + instance(""));
    assertFalse(ReportText.complete(translation.findings()).contains("does not know"));
  }
}
