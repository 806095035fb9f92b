package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.render.DelaysText;
import dev.koi.cli.render.FailoversText;
import dev.koi.cli.render.Look;
import dev.koi.cli.render.LossesText;
import dev.koi.cli.render.SimulationText;
import dev.koi.cli.render.StatusText;
import dev.koi.cli.render.WhyText;
import dev.koi.config.doctor.DelayAnalysis;
import dev.koi.core.lease.Profile;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.OtherZone;
import dev.koi.node.port.Event;
import dev.koi.services.ServiceConf;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DelaysView;
import dev.koi.wire.api.ExplainRequest;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.SimulationView;
import dev.koi.wire.api.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The manual's samples that are marked "simulated" are what a simulated cluster prints. {@code
 * -Dkoi.rewrite=true} replaces the outdated ones.
 */
class ManualSamplesTest {

  private static final Pattern SAMPLE =
      Pattern.compile("(?s)(<!-- simulated: ([^\n]*) -->\n```console\n\\$ [^\n]*\n)(.*?)(?=```)");

  private static final List<Shape.Service> SERVICES =
      List.of(
          Distance.service("nginx", 60, Distance.ALL), Distance.service("ip", 80, Distance.ALL));

  private final GroupCluster cluster =
      new GroupCluster(
          new Site(3, 3, SERVICES, true, true, true, false, 0, null, Profile.NORMAL),
          SampleServices::install);

  @Test
  void theSamplesAreCurrent() throws IOException {
    Map<String, String> outputs = outputs();
    Set<String> shown = new TreeSet<>();
    for (Path page : pages()) {
      String text = Files.readString(page);
      SAMPLE.matcher(text).results().forEach(sample -> shown.add(sample.group(2)));
      String current =
          SAMPLE
              .matcher(text)
              .replaceAll(sample -> {
                String output = requireNonNull(outputs.get(sample.group(2)), sample.group(2));
                boolean holds = withoutTimes(output).equals(withoutTimes(sample.group(3)));
                return Matcher.quoteReplacement(holds ? sample.group() : sample.group(1) + output);
              });
      if (Boolean.getBoolean("koi.rewrite") && !current.equals(text)) {
        Files.writeString(page, current);
      }
      assertThat(page).as("run this test with -Dkoi.rewrite=true").hasContent(current);
    }
    assertThat(shown).isEqualTo(outputs.keySet());
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
      return files.filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  /** Any change to the daemon shifts the simulation's times, which outdates no sample. */
  private static String withoutTimes(String output) {
    return output.replaceAll("[\\d.]+ m?s\\b|\\d\\d:[\\d:.]+", "TIME").replaceAll("\\s+", " ");
  }

  /** Two nodes in each of two zones, and a witness. The master a also leads. */
  private Map<String, String> ofZones() {
    ZoneCluster zones = new ZoneCluster(ZoneCluster.replication(1, true, OtherZone.PREFER));
    zones.await(Verdict.OK);
    zones.cluster.order(Request.about(Command.MEMBER_TRANSFER, "a"));
    zones.moveTo("a");
    return Map.of(
        "status with zones",
        StatusText.render(zones.await(Verdict.OK), look(zones.cluster)),
        "simulate all with zones",
        LossesText.render(
            requireNonNull(
                zones.cluster.ask(SampleServices.asking(LossForecastTest.ALL)).simulate()),
            look(zones.cluster)));
  }

  /** The master b is lost and returns; c is drained for a while; then b and c are lost. */
  private Map<String, String> outputs() {
    Map<String, String> outputs = new TreeMap<>();
    outputs.putAll(ofZones());
    cluster.settle();
    giveAddresses();
    cluster.settle();
    cluster.order(Request.about(Command.MEMBER_TRANSFER, "a"));
    cluster.move("default", "b");
    cluster.settle();
    Request kill =
        Request.ofExplain(
            Command.SIMULATE, null, "b", new ExplainRequest(null, ExplainRequest.KILL));
    outputs.put(
        "simulate",
        SimulationText.render(
            requireNonNull(cluster.ask(SampleServices.asking(kill)).simulate()), look()));

    outputs.put(
        "simulate all",
        LossesText.render(
            requireNonNull(cluster.ask(SampleServices.asking(LossForecastTest.ALL)).simulate()),
            look()));

    lose("b");
    SimulationView check = requireNonNull(cluster.ask(LossForecastTest.kill("c")).simulate());
    outputs.put(
        "check without b",
        LossesText.reboot(check.losses().getFirst(), requireNonNull(check.reboot()), look()));
    outputs.put("status without b", StatusText.render(cluster.status(), look()));
    outputs.put("failovers", failovers(ExplainRequest.USUAL, false));
    outputs.put("last failover", failovers(1, true));

    cluster.node("b").powerOn();
    cluster.node("b").startDaemon();
    cluster.settle();
    giveAddresses();
    cluster.settle();
    outputs.put(
        "why", WhyText.render(requireNonNull(cluster.ask(Request.of(Command.WHY)).why()), look()));

    cluster.move("default", "b");
    cluster.order(Request.about(Command.DRAIN, "c"));
    cluster.settle();
    outputs.put("status with c drained", StatusText.render(cluster.status(), look()));
    cluster.order(Request.about(Command.UNDRAIN, "c"));
    cluster.move("default", "c");
    cluster.settle();

    lose("b", "c");
    outputs.put("status without a quorum", StatusText.render(cluster.status(), look()));
    outputs.put("doctor delays", "...\n" + delays());
    return outputs;
  }

  /** The simulated services are scripts, so only a probe's keys can give them an address. */
  private void giveAddresses() {
    String keys = "probe \"tcp 80\"\nprobe_address 192.0.2.10";
    var options = ServiceConf.parse("service.conf", keys).options();
    for (SimNode node : cluster.world.nodes) {
      var specs = node.scripts().specs().stream().map(spec -> spec.with(options)).toList();
      node.tell(new Event.Found(GroupName.DEFAULT, specs, List.of(), List.of()));
    }
  }

  /** Of a month in which b was paused once; the times are in milliseconds. */
  private String delays() {
    SortedMap<String, DelaysView> nodes = new TreeMap<>();
    nodes.put("a", month("pause 31", "guards 2", "flush 48", "round-trip 165 b", "silence 171 b"));
    nodes.put(
        "b",
        month(
            "pause 174",
            "guards 172",
            "flush 210",
            "round-trip 12 c",
            "silence 28 c",
            "renewal 14 default",
            "lease 318 default"));
    nodes.put("c", month("pause 27", "guards 3", "flush 35", "round-trip 11 a", "silence 169 b"));
    return DelaysText.render(
        nodes, requireNonNull(DelayAnalysis.of(nodes, Set.of("default"), List.of())), look());
  }

  private static DelaysView month(String... delays) {
    return new DelaysView(
        Duration.ofDays(30).toMillis(),
        Stream.of(delays)
            .map(delay -> delay.split(" "))
            .map(words ->
                new DelaysView.Longest(
                    words[0],
                    words.length > 2 ? words[2] : "",
                    Long.parseLong(words[1]) * 1000,
                    words[0].equals("lease") ? 800_000 : 0,
                    Duration.ofDays(12).toMillis()))
            .toList());
  }

  private void lose(String... nodes) {
    List.of(nodes).forEach(node -> cluster.node(node).crash());
    cluster.world.pass(Duration.ofSeconds(8));
  }

  private String failovers(int last, boolean detailed) {
    Request request =
        Request.ofExplain(Command.FAILOVERS, null, null, new ExplainRequest(last, null));
    return FailoversText.render(
        requireNonNull(cluster.ask(request).failovers()), detailed, ZoneOffset.UTC, look());
  }

  private Look look() {
    return look(cluster);
  }

  private static Look look(GroupCluster cluster) {
    Instant now = Instant.parse("2026-01-01T00:00:00Z").plusNanos(cluster.world.timeline.now());
    return new Look(now, 80, false, false);
  }
}
