package dev.koi.config.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.DoctorReport.Gap;
import dev.koi.wire.api.ExportRecord;
import dev.koi.wire.api.NodeSetup;
import dev.koi.wire.api.NodeSetup.Installed;
import dev.koi.wire.api.NodeSetup.Lacking;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ProductionGapsTest {

  private List<String> nodes = List.of("a", "b", "c");
  private List<String> unknown = List.of();
  private boolean store = true;
  private boolean virtual;
  private boolean notifies = true;
  private boolean scraped;
  private String template = "postgresql";
  private String kind = "graceful";
  private String backups = Installed.SCHEDULED;
  private boolean drills = true;
  private Set<String> drilled = Set.of();
  private @Nullable String disk;
  private boolean docker;
  private int level = 7;
  private List<Lacking> lacks = List.of();
  private @Nullable ExportRecord exported = new ExportRecord(2, "first");
  private List<String> groups = List.of("default");

  private List<Gap> gaps() {
    boolean address = template.equals("vip");
    List<Installed> services =
        groups.stream()
            .map(group ->
                new Installed(
                    group, kind, "db", template, true, true, address, backups, drills, disk, docker,
                    lacks))
            .toList();
    SortedMap<String, NodeSetup> setups = new TreeMap<>();
    for (String node : nodes) {
      setups.put(
          node, new NodeSetup(store, virtual, false, false, false, notifies, scraped, services));
    }
    ExportRecord present = store ? new ExportRecord(2, "first") : null;
    return ProductionGaps.of(
        new ProductionGaps.Facts(setups, unknown, level, nodes.size(), drilled, present, exported));
  }

  private List<String> checks() {
    return gaps().stream().map(Gap::check).toList();
  }

  @Test
  void aCompleteClusterLacksNothing() {
    assertThat(gaps()).isEmpty();
  }

  @Test
  void aNewDatabaseHasEachGapOnceAndTheExportLast() {
    backups = Installed.NONE;
    lacks = List.of(new Lacking("tls", "tls offer"), new Lacking("memory", "memory auto"));
    notifies = false;
    drills = false;
    virtual = true;
    exported = null;
    assertThat(checks())
        .containsExactly("backups", "tls", "memory", "alerts", "drills", "fence", "export");
    assertThat(gaps().get(1).lines()).containsExactly("tls offer");
  }

  @Test
  void aSuspensionIsOfferedWithItsPriceOnceTheClusterCanUseIt() {
    lacks = List.of(new Lacking(Lacking.SUSPENSION, "suspend true"));
    assertThat(checks()).containsExactly("suspension");
    assertThat(gaps().getFirst().text()).contains("kills a replaced master without its stop");
    level = 6;
    virtual = true;
    assertThat(checks()).containsExactly("fence");
    assertThat(gaps().getFirst().text()).contains("class fence ends its suspensions");
  }

  @Test
  void aPairWithOneAddressNeedsOnlyAlerts() {
    nodes = List.of("a", "b");
    template = "vip";
    backups = Installed.UNSUPPORTED;
    store = false;
    notifies = false;
    drills = false;
    exported = null;
    assertThat(checks()).containsExactly("alerts");
    store = true;
    assertThat(checks()).containsExactly("alerts", "drills");
  }

  @Test
  void scrapedMetricsAndPassedDrillsCount() {
    notifies = false;
    scraped = true;
    drills = false;
    drilled = Set.of("default");
    assertThat(gaps()).isEmpty();
  }

  @Test
  void aLaterRevisionOrAnotherAuthorityOutdatesTheExport() {
    exported = new ExportRecord(1, "first");
    assertThat(gaps().getFirst().text()).contains("has revision 1, and the cluster has revision 2");
    exported = new ExportRecord(2, "former");
    assertThat(gaps().getFirst().text()).contains("certificate authority");
  }

  @Test
  void aWatchdogIsEnoughForDisksAndDockerButNotForPauses() {
    docker = true;
    assertThat(gaps().getFirst().lines()).containsExactly("group default { class watchdog }");
    disk = "/dev/sdb";
    assertThat(gaps().getFirst().lines()).endsWith("group default { class fence }");
    kind = "watchdog";
    assertThat(gaps()).isEmpty();
    virtual = true;
    assertThat(checks()).containsExactly("fence");
    kind = "fence";
    assertThat(gaps()).isEmpty();
  }

  @Test
  void twoGroupsGetOneSectionOfDevices() {
    groups = List.of("default", "shop");
    virtual = true;
    assertThat(gaps().getFirst().lines()).startsWith("fence {");
    assertThat(gaps().getLast().lines()).containsExactly("group shop { class fence }");
  }

  @Test
  void aSingleNodeNeedsNeitherFenceNorDrillButAnUnknownOneIsNamed() {
    nodes = List.of("a");
    virtual = true;
    drills = false;
    assertThat(gaps()).isEmpty();
    unknown = List.of("b");
    assertThat(checks()).containsExactly("unchecked");
  }
}
