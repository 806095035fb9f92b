package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.core.agreed.ClusterSpec;
import dev.koi.core.agreed.DurableState;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.agreed.Traces;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.replication.DataRecord;
import dev.koi.core.replication.Position;
import dev.koi.node.state.Memory;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.state.StateCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerDatabaseTest {

  private TestNode node;

  @BeforeEach
  void removeRedis(@TempDir Path folder) throws IOException {
    node = new TestNode(folder.toRealPath(), "");
    node.apply(redis());
    holdData(7);
    node.apply("group default { }");
  }

  @Test
  void aDifferentDatabaseIsRefusedAfterTheRemovalOfTheFormerOne() {
    assertThatThrownBy(() -> warnings("postgresql", "other"))
        .hasMessageContaining("belongs to its former redis, so postgresql would get no master")
        .hasMessageContaining("group with a new name");
  }

  @Test
  void whatMayBeTheSameDatabaseGetsOnlyACaution() throws Exception {
    assertThat(warnings("redis", "other")).singleElement().asString().contains("has had a");
    assertThat(warnings("valkey", "data")).singleElement().asString().contains("has had a");
    holdData(8);
    assertThat(warnings("postgresql", "other")).singleElement().asString().contains("has had a");
  }

  private List<String> warnings(String template, String data)
      throws IOException, TemplateException {
    CopyPlan plan = node.plan("service db { script start { text x } }");
    FormerDatabase.check(plan, plan.services.getFirst(), template, node.path(data), Map.of());
    return plan.warnings;
  }

  private String redis() {
    return "service db { template redis server /bin/sh cli /bin/sh user %s data %s }"
        .formatted(System.getProperty("user.name"), node.path("data"));
  }

  private void holdData(long epoch) throws IOException {
    var data = new DataRecord(new Epoch(epoch), Position.ZERO, false);
    var state =
        new DurableState(
            new UUID(0, 1),
            true,
            null,
            Traces.NONE,
            new HighWater(new Epoch(epoch), Duration.ZERO, FeatureLevel.SUPPORTED),
            false,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeSet<>(),
            ClusterSpec.INITIAL,
            new TreeMap<>(Map.of(GroupName.DEFAULT, data)));
    Files.createDirectories(node.path("state"));
    Files.write(node.path("state").resolve(Memory.FILE), StateCodec.encode(state));
  }
}
