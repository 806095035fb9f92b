package dev.koi.node.controller;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.config.Configuration;
import dev.koi.config.FenceAgent;
import dev.koi.core.elector.FenceDeviceMonitor;
import dev.koi.core.elector.FenceDeviceMonitor.Result.Failed;
import dev.koi.core.elector.FenceDeviceMonitor.Result.Passed;
import dev.koi.core.elector.FenceDeviceMonitor.Result.Untestable;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Scripts;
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

  @Test
  void aTestLeavesThePowerOnAndReportsTheAgentsCause() throws Exception {
    Path power = Files.writeString(folder.resolve("power"), "on");
    var parameters = Map.of("status_file", power.toString());
    assertThat(test(DUMMY, parameters)).isEqualTo(new Passed());
    assertThat(power).hasContent("on");
    Files.writeString(power, "unknown");
    assertThat(test(DUMMY, parameters))
        .isInstanceOfSatisfying(
            Failed.class, f -> assertThat(f.words()).startsWith("exit code 1: Failed: Unable to"));
  }

  @Test
  void aProgramWithoutMetadataIsNotRunAsATest() throws Exception {
    assertThat(test(recordingAgent(""), Map.of("plug", "a"))).isEqualTo(new Untestable());
    assertThat(folder.resolve("agent.input")).doesNotExist();
  }

  @Test
  void anAgentThatDoesNotListMonitorIsOnlyAskedForItsMetadata() throws Exception {
    String agent = recordingAgent("echo '<action name=\"off\"/> <parameter name=\"monitor\"/>'");
    assertThat(test(agent, Map.of("plug", "a"))).isEqualTo(new Untestable());
    assertThat(folder.resolve("agent.input")).hasContent("action=metadata");
  }

  @Test
  void aFailedTestShowsNoPassword() throws Exception {
    String agent = recordingAgent("echo '<action name=\"monitor\"/>'; ! grep pass \"$0.input\"");
    assertThat(test(agent, Map.of("password", "hunter2")))
        .isEqualTo(new Failed("exit code 1: password=(hidden)"));
  }

  private String recordingAgent(String rest) throws Exception {
    Path agent =
        Files.writeString(folder.resolve("agent"), "#!/bin/sh\ncat >>\"$0.input\"\n" + rest);
    assertThat(agent.toFile().setExecutable(true)).isTrue();
    return agent.toString();
  }

  private static FenceDeviceMonitor.Result test(String program, Map<String, String> parameters)
      throws Exception {
    Result result = run(FenceLaunch.test(1, section(program, parameters), NODE));
    return FenceOutput.ofTest(
        new Ending.Report(new Ending.Exited(result.code), result.output.lines().toList()));
  }

  private static Configuration.Fence section(String program, Map<String, String> parameters) {
    var agents = Map.of(NODE, new FenceAgent(program, "off", parameters));
    return new Configuration.Fence(List.of(), Duration.ofSeconds(30), agents);
  }

  private static Result run(String program, Map<String, String> parameters) throws Exception {
    return run(FenceLaunch.of(1, section(program, parameters), NODE, false, Map.of()));
  }

  private static Result run(Scripts.Launch launch) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(launch.command()).redirectErrorStream(true);
    builder.environment().putAll(launch.environment());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output, launch.command());
  }
}
