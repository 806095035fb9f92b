package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Translates what a sync group and its instances track, on one node. */
final class Tracking {

  /** A line with a weight, which is explained once the priorities of all nodes are known. */
  record Weighted(Statement entry, int weight) {}

  /** What keepalived does with the weights in a block. */
  enum Weights {
    COUNT(""),
    /** Of an instance: it drops weighted scripts and files, and requires weighted links. */
    IN_SYNC_GROUP("in a sync group"),
    /** Of an instance: it drops weighted scripts, files and links. */
    OF_OWNER("with priority 255"),
    /** Of a sync group: it requires whatever has a weight. */
    CLEARED("in a sync group with priority 255");

    private final String where;

    Weights(String where) {
      this.where = where;
    }
  }

  private final Statement file;
  private final Checks checks;
  private final Findings findings;
  private final Map<String, Content> services = new LinkedHashMap<>();
  private final Set<String> requiredLinks = new TreeSet<>();
  private final List<Weighted> weighted = new ArrayList<>();
  private final Map<String, Integer> bonuses = new HashMap<>();

  Tracking(Statement file, Checks checks, Findings findings) {
    this.file = file;
    this.checks = checks;
    this.findings = findings;
  }

  /** Adds the lists of a block. */
  void add(Statement block, Weights weights) throws ImportException {
    for (String list : List.of("track_script", "track_process", "track_file", "track_interface")) {
      block.all(list).forEach(each -> findings.translated(each, "services that check"));
      Set<String> seen = new HashSet<>();
      for (Statement entry : block.entries(list)) {
        if (!seen.add(entry.keyword())) {
          findings.notNeeded(entry, "it is tracked already, so keepalived ignores this line too");
        } else if (list.equals("track_interface")) {
          link(entry, block, weights);
        } else {
          defined(list, entry, block, weights);
        }
      }
    }
  }

  void requireLink(String device) {
    requiredLinks.add(device);
  }

  /** By the names that they should have. {@code watched} are links that need no check. */
  Map<String, Content> services(Set<String> watched) {
    Map<String, Content> all = new LinkedHashMap<>(services);
    List<String> devices = requiredLinks.stream().filter(each -> !watched.contains(each)).toList();
    if (!devices.isEmpty()) {
      all.put("links", links(devices, false));
    }
    return all;
  }

  List<Weighted> weighted() {
    return weighted;
  }

  /** The sum of the positive weights. */
  int bonus() {
    return bonuses.values().stream().mapToInt(Integer::intValue).sum();
  }

  private void link(Statement entry, Statement user, Weights weights) throws ImportException {
    String device = Instance.deviceName(entry, 0);
    Weight weight = Weight.NONE.with(entry, 1);
    Statement own = user.last("interface");
    if (own != null && own.word(1).equals(device)) {
      findings.notNeeded(entry, "it is the instance's own interface, so keepalived ignores it too");
    } else if (weight.reverse()) {
      findings.notTranslated(entry, "koi cannot check that a link is down; use a script");
    } else if (!weight.ranks()) {
      requireLink(device);
      findings.translated(entry, "the group needs this link");
    } else if (weights == Weights.COUNT) {
      put("link-" + device, links(List.of(device), true), entry, weight);
    } else if (weights == Weights.OF_OWNER) {
      listIgnored(entry, weights);
    } else {
      requireLink(device);
      listRequired(entry, weights);
    }
  }

  private void listIgnored(Statement entry, Weights weights) {
    findings.notTranslated(
        entry, "keepalived ignores it too, because it has a weight " + weights.where);
  }

  private void listRequired(Statement entry, Weights weights) {
    findings.different(entry, "it is required, as keepalived ignores weights " + weights.where);
  }

  private static Content links(List<String> devices, boolean ranks) {
    List<Setting> settings = new ArrayList<>(List.of(new Setting("type", "link")));
    devices.forEach(device -> settings.add(new Setting("interface", device)));
    if (ranks) {
      settings.add(Checks.RANK);
    }
    return Content.builtIn(settings);
  }

  private void defined(String list, Statement entry, Statement user, Weights weights)
      throws ImportException {
    Statement definition = definition(list, entry.keyword(), user);
    if (definition == null) {
      findings.notTranslated(
          entry,
          entry.keyword() + " is not defined above this block, so keepalived ignores it too");
      return;
    }
    boolean isFile = list.equals("track_file");
    Weight weight = isFile ? new Weight(1, false) : Weight.NONE;
    Statement usual = Checks.effective(definition, "weight");
    weight = (usual == null ? weight : weight.with(usual, 0)).with(entry, 1);
    if (weights != Weights.COUNT && weight.ranks()) {
      if (weights == Weights.CLEARED || (isFile && weight.value() == 1)) {
        weight = new Weight(0, weight.reverse());
        listRequired(entry, weights);
      } else if (!list.equals("track_process")) {
        listIgnored(entry, weights);
        return;
      }
    }
    if (!weight.ranks()) {
      findings.different(
          entry,
          "after a failure the node tries again every 10 s, and for a minute it gets the group only"
              + " if no other node is ready");
    }
    if (isFile) {
      file(entry, definition, weight);
    } else if (list.equals("track_script")) {
      put(entry.keyword(), checks.script(definition, weight), entry, weight);
    } else {
      put("process-" + entry.keyword(), checks.process(definition, weight), entry, weight);
    }
  }

  private void file(Statement entry, Statement definition, Weight weight) throws ImportException {
    String name = "file-" + entry.keyword();
    put(name, checks.fileFault(definition, weight), entry, Weight.NONE);
    if (weight.ranks() && Math.abs(weight.value()) < -Checks.FAULT_WEIGHT) {
      put(name + "-rank", checks.fileRank(definition, weight), entry, Weight.NONE);
    }
    if (weight.ranks()) {
      findings.different(
          entry,
          "a number that lowers the priority counts as one failing check, and one that raises it"
              + " has no effect");
    }
  }

  private @Nullable Statement definition(String list, String name, Statement user) {
    Set<String> keywords =
        switch (list) {
          case "track_script" -> Set.of("vrrp_script");
          case "track_process" -> Set.of("vrrp_track_process");
          default -> Set.of("track_file", "vrrp_track_file");
        };
    return file.children().stream()
        .takeWhile(each -> !each.equals(user))
        .filter(each -> keywords.contains(each.keyword()) && each.words().get(1).equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Instances of one sync group may track the same thing in different ways. */
  private void put(String wanted, Content content, Statement entry, Weight weight) {
    String base = Names.legal(wanted, "check-");
    String name = base;
    int number = 1;
    while (Names.RESERVED.contains(name) || !content.equals(services.getOrDefault(name, content))) {
      name = base + "-" + ++number;
    }
    services.put(name, content);
    findings.translated(entry, "service " + name);
    if (weight.ranks()) {
      weighted.add(new Weighted(entry, weight.value()));
      bonuses.put(name, Math.max(0, weight.value()));
    }
  }
}
