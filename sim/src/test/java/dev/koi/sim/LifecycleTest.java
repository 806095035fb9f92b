package dev.koi.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Changed;
import dev.koi.config.PeersFile;
import dev.koi.config.join.JoinAnswer;
import dev.koi.config.join.JoinExchange;
import dev.koi.config.join.JoinRequest;
import dev.koi.config.join.JoinToken;
import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.keys.KeyRotation;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Event;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Job;
import dev.koi.node.port.KeyFiles;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Reread;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.frame.Packet;
import dev.koi.wire.seal.KeyRing;
import dev.koi.wire.store.Image;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Key rotation, tokens and backups with whole daemons. */
class LifecycleTest {

  private static final List<String> NODES = List.of("a", "b", "c");
  private static final KeyFile OLD = KeyFile.generate(new byte[Key.LENGTH], "old");
  private static final Key NEW =
      new Key("new", "n".repeat(Key.LENGTH).getBytes(StandardCharsets.UTF_8));

  private final Map<String, KeyFile> files = new HashMap<>();
  private final Random random = new Random(1);
  private final GroupCluster cluster =
      new GroupCluster(
          3,
          true,
          _ -> "",
          s -> s.with(s.configuration(), files.getOrDefault(s.name().text(), OLD).ring()));

  private Ports withKeyFile(SimNode node, Ports p) {
    return new Ports(
        p.clock(),
        p.entropy(),
        p.datagrams(),
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        new WritableKeys(node, p.files()),
        p.journal(),
        Measurements.NONE,
        Handovers.NONE);
  }

  private final class WritableKeys implements ConfigFiles, KeyFiles {

    private final SimNode node;
    private final ConfigFiles rest;

    WritableKeys(SimNode node, ConfigFiles rest) {
      this.node = node;
      this.rest = rest;
    }

    @Override
    public KeyFiles keyFiles() {
      return this;
    }

    @Override
    public void save(KeyFile expected, KeyFile next, Job<Optional<String>> job) {
      files.put(node.name(), next);
      cluster.world.timeline.after(1_000_000, () -> node.tell(job.ended(Optional.empty())));
    }

    @Override
    public void taken(KeyRing keys) {
      assertThat(keys.keyFile()).isEqualTo(requireNonNull(files.get(node.name())).text());
    }

    @Override
    public void taken(Reread.Fresh fresh) {
      rest.taken(fresh);
    }

    @Override
    public void read(long ticket) {
      rest.read(ticket);
    }

    @Override
    public List<Changed> changes(Reread.Fresh fresh) {
      return rest.changes(fresh);
    }

    @Override
    public void savePeers(PeersFile peers, Job<Optional<String>> job) {
      rest.savePeers(peers, job);
    }
  }

  private Response step(Command command, @Nullable String node, String argument) {
    return cluster.ask(Request.about(command, node).with(argument, Duration.ZERO));
  }

  @Test
  void aRotationMovesNothingHoweverLongItsStepsLieApart() {
    cluster.ports = this::withKeyFile;
    cluster.world.nodes.forEach(SimNode::killDaemon);
    cluster.world.nodes.forEach(SimNode::startDaemon);
    cluster.settle();
    StatusView.Group before = cluster.group("default");
    assertThat(before.master()).isNotNull();
    int said = cluster.world.said.size();
    for (String argument : List.of("accept " + KeyRotation.line(NEW), "seal new", "drop new")) {
      for (String node : NODES) {
        Response response = step(Command.KEY_UPDATE, node, argument);
        assertThat(response.code()).as(response.message()).isZero();
        cluster.world.pass(Duration.ofSeconds(1));
      }
    }
    assertThat(files.values()).hasSize(3).allMatch(file -> file.keys().equals(List.of(NEW)));
    assertThat(cluster.group("default").epoch()).isEqualTo(before.epoch());
    assertThat(cluster.world.said.subList(said, cluster.world.said.size()))
        .filteredOn(line -> !line.matches("s[ :].*")) // the service's status script
        .hasSize(9)
        .allMatch(line -> line.contains("Key rotation: "));
  }

  @Test
  @Tag("slow")
  void aRotationIsRefusedWhileANodeIsNotHeard() {
    cluster.settle();
    assertThat(step(Command.KEY_PLAN, null, "c").message()).contains("node c is running");
    cluster.node("c").killDaemon();
    cluster.settle();
    assertThat(step(Command.KEY_PLAN, null, "").message())
        .contains("locked out: c\n", "--without c");
    assertThat(step(Command.KEY_PLAN, null, "c").message()).matches("\\S+ a\n\\S+ b");
  }

  /** Sends one request to every node, and returns all answers. */
  private List<JoinAnswer> join(JoinToken token, String attempt) {
    return join(token, new JoinRequest(new NodeName("d"), attempt, true, null, 42012, false));
  }

  private List<JoinAnswer> join(JoinToken token, JoinRequest request) {
    JoinExchange.Joiner joiner = new JoinExchange.Joiner(token, request, random::nextBytes);
    cluster.world.answered.clear();
    NODES.forEach(
        node -> cluster.node(node).tell(new Event.Arrived(Distance.CALLER, joiner.request())));
    cluster.world.pass(Duration.ofMillis(500));
    return cluster.world.answered.stream().map(Packet::datagram).map(joiner::receive).toList();
  }

  @Test
  void anOlderNodeJoinsOnlyWithoutAVote() {
    cluster.settle();
    JoinToken token =
        JoinToken.issue(OLD.ring(), 1, Instant.parse("2026-01-02T00:00:00Z"), List.of());
    NodeName name = new NodeName("d");
    assertThat(join(token, new JoinRequest(name, "first", true, null, 42012, false, 2)))
        .doesNotHaveAnyElementsOfTypes(JoinAnswer.Granted.class)
        .anyMatch(answer -> answer.toString().contains("feature level 7"));
    assertThat(join(token, new JoinRequest(name, "second", false, null, 42012, false, 2)))
        .hasAtLeastOneElementOfType(JoinAnswer.Granted.class);
  }

  @Test
  void aTokenIsSpentOnceAlsoAcrossAChangeOfLeader() {
    cluster.settle();
    JoinToken token =
        JoinToken.issue(OLD.ring(), 1, Instant.parse("2026-01-02T00:00:00Z"), List.of());
    List<JoinAnswer> first = join(token, "first");
    assertThat(first).filteredOn(JoinAnswer.Retry.class::isInstance).hasSize(2);
    assertThat(first.getLast())
        .isInstanceOfSatisfying(
            JoinAnswer.Granted.class, g -> assertThat(g.keyFile()).isEqualTo(OLD.text()));
    assertThat(((JoinAnswer.Granted) first.getLast()).allowsDistant()).isTrue();
    cluster.order(Request.of(Command.MEMBER_TRANSFER));
    cluster.world.pass(Duration.ofSeconds(1));
    assertThat(join(token, "first")).hasAtLeastOneElementOfType(JoinAnswer.Granted.class);
    assertThat(join(token, "second"))
        .doesNotHaveAnyElementsOfTypes(JoinAnswer.Granted.class)
        .anyMatch(answer -> answer.toString().contains("already used by node d"));
  }

  @Test
  void aBackupHasTheGrantAndIsNotTakenWithoutAQuorum() throws IOException {
    cluster.settle();
    assertThat(step(Command.BACKUP_READ, null, "x 0").message()).isEmpty();
    cluster.world.pass(Duration.ofMillis(500));
    String piece = requireNonNull(step(Command.BACKUP_READ, null, "x 0").message());
    Image image = Backup.decode(Base64.getDecoder().decode(piece.split(" ", 2)[1])).image();
    assertThat(image.agreed().group(GroupName.DEFAULT).epoch().number())
        .isEqualTo(cluster.group("default").epoch());
    assertThat(step(Command.BACKUP_READ, null, "other 22500").refusal())
        .isEqualTo(Refusal.SUPERSEDED);

    cluster.node("b").killDaemon();
    cluster.node("c").killDaemon();
    cluster.settle();
    assertThat(step(Command.BACKUP_READ, null, "y 0").code()).isEqualTo(ExitCode.NOBODY);
  }
}
