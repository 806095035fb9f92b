package dev.koi.node.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.core.name.NodeName;
import dev.koi.node.port.Scripts;
import dev.koi.wire.config.Configuration;
import dev.koi.wire.config.FenceAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against the real fence_dummy, whose machine is a file that says on or off. */
class FenceLaunchTest {

  private static final String DUMMY = "/usr/sbin/fence_dummy";
  private static final NodeName NODE = new NodeName("a");

  @TempDir private Path folder;

  private record Result(int code, String output, List<String> command) {}

  @BeforeEach
  void needsTheAgent() {
    assumeTrue(Files.isExecutable(Path.of(DUMMY)), "fence_dummy is missing: install fence-agents");
  }

  @Test
  void valuesReachTheAgentUnchanged() throws Exception {
    Path power = Files.writeString(folder.resolve("$(a) `b` %s \\n \"c\"=* "), "on");
    assertThat(run(DUMMY, Map.of("status_file", power.toString())).code).isZero();
    assertThat(power).hasContent("off");
  }

  @Test
  void aFailureKeepsItsExitCodeAndShowsNoPassword() throws Exception {
    Path power = Files.writeString(folder.resolve("power"), "unknown");
    Result result = run(DUMMY, Map.of("status_file", power.toString(), "pasword", "hunter2 [*]"));
    assertThat(result.code).isEqualTo(1);
    assertThat(result.output).contains("pasword=(hidden)", "Failed").doesNotContain("hunter2");
    assertThat(result.command).noneMatch(word -> word.contains("hunter2"));
  }

  @Test
  void aMissingAgentFails() throws Exception {
    Result result = run(folder.resolve("fence_none").toString(), Map.of());
    assertThat(result.code).isEqualTo(127);
    assertThat(result.output).contains("fence_none");
  }

  @Test
  void anAgentBelongsToNoGroup() throws Exception {
    Path agent = Files.writeString(folder.resolve("fence_tree"), "#!/bin/sh\necho $KOI_TREE\n");
    assertThat(agent.toFile().setExecutable(true)).isTrue();
    assertThat(run(agent.toString(), Map.of()).output).isEqualTo("-\n");
  }

  private static Result run(String program, Map<String, String> parameters) throws Exception {
    var agents = Map.of(NODE, new FenceAgent(program, "off", parameters));
    var fence = new Configuration.Fence(List.of(), Duration.ofSeconds(30), agents);
    Scripts.Launch launch = FenceLaunch.of(1, fence, NODE, Map.of());
    ProcessBuilder builder = new ProcessBuilder(launch.command()).redirectErrorStream(true);
    builder.environment().putAll(launch.environment());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output, launch.command());
  }
}
