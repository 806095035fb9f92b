package dev.koi.core.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The roles of docs/reference/services.md, with the exit codes of "Service types" in
 * guard/README.md.
 */
class TypeAdapterTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /** "90>91": where the check finds 90, the runner is told 91. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          status         | MASTER  | OWNER   | false | 0>0 90>90 91>90 92>1 1>1
          status         | MASTER  | OWNER   | true  | 91>90 92>91
          status         | MASTER  | STANDBY | false | 0>0 91>90 92>91 1>91
          status promote | MASTER  | OWNER   | false | 90>90 91>91 92>1
          status         | STANDBY | OWNER   | false | 0>0 90>91 91>91 92>90 1>90
          status         | STANDBY | STANDBY | false | 90>91 92>92 1>1
          start          | STANDBY | STANDBY | false | 1>0
          systemd        | MASTER  | OWNER   | false | 91>90 92>1 95>1
          systemd        | MASTER  | STANDBY | false | 91>90 92>91 95>93 96>90
          systemd        | STANDBY | OWNER   | false | 91>91 92>90 95>90
          systemd        | STANDBY | STANDBY | false | 91>91 92>1
          systemd        | STANDBY | STANDBY | true  | 91>91 92>92 95>92
          systemd        | ANY     | STANDBY | false | 91>0 92>1
          systemd        | ANY     | SUSPECT | false | 91>0 92>92 96>1
          agent          | ANY     | STANDBY | false | 90>90 91>91 92>1 96>1
          agent          | ANY     | SUSPECT | false | 92>92 96>90
          """)
  void aCheckSaysWhetherTheServiceIsAsItsRoleWants(
      String service,
      ServiceRole role,
      PackageAdapter.Role node,
      boolean afterMaintenance,
      String codes) {
    List<String> command =
        spec(service, role).command(null, Action.STATUS, node, afterMaintenance, TIMEOUT);

    for (String pair : codes.split(" ", -1)) {
      String[] code = pair.split(">", 2);
      assertThat(exitCode(command, code[0])).as("after finding %s", code[0]).isEqualTo(code[1]);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          demote stop | MASTER  | OWNER   | DEMOTE | demote /services/s/demote /services/s/stop
          stop        | MASTER  | OWNER   | STOP   | stop /services/s/stop
          stop        | STANDBY | STANDBY | STOP   | stop /services/s/stop
          systemd     | MASTER  | STANDBY | STOP   | stop a.service
          # A unit's role stands only where it may run, since koi-guard then permits its start.
          systemd     | MASTER  | OWNER   | PROMOTE | start a.service master
          systemd     | MASTER  | OWNER   | STATUS | monitor a.service master
          systemd     | MASTER  | OWNER   | DEMOTE | stop a.service
          systemd     | MASTER  | SUSPECT | STATUS | probe a.service
          systemd     | MASTER  | STANDBY | STATUS | probe a.service
          systemd     | ANY     | STANDBY | START  | start a.service any
          agent       | ANY     | OWNER   | DEMOTE | demote /ocf/resource.d/p/a
          # Scripts that were never started are not stopped.
          stop        | MASTER  | STANDBY | STOP   | exit 0
          # SAFETY R5: scripts that are missing confirm nothing.
          status      | MASTER  | OWNER   | DEMOTE | exit 127
          """)
  void anActionRunsTheStepsOfItsRole(
      String service, ServiceRole role, PackageAdapter.Role node, Action action, String steps) {
    List<String> command = spec(service, role).command(null, action, node, false, TIMEOUT);

    List<String> arguments = command.subList(command.get(2).equals("exit") ? 3 : 7, command.size());
    assertThat(command.get(2) + " " + String.join(" ", arguments)).isEqualTo(steps);
  }

  @Test
  void onlyAnAgentThatRunsOnEveryNodeIsToldThatItIsPromotable() {
    String variable = "OCF_RESKEY_CRM_meta_promotable";

    assertThat(spec("agent", ServiceRole.ANY).environment(Stage.SETTINGS))
        .containsEntry(variable, "true");
    assertThat(spec("agent", ServiceRole.MASTER).environment(Stage.SETTINGS))
        .doesNotContainKey(variable);
  }

  @Test
  void onlyAnAddressAndAProgramHaveAWatcher() {
    for (String service : List.of("status", "systemd", "agent")) {
      ServiceSpec spec = spec(service, ServiceRole.MASTER);
      assertThat(spec.setup().adapter().watch(spec)).as(service).isNull();
    }
  }

  @Test
  void anotherRoleIsAnotherServiceInTheComparisonOfNodes() {
    assertThat(spec("systemd", ServiceRole.MASTER).scripts().get(Action.STOP))
        .isNotEqualTo(spec("systemd", ServiceRole.STANDBY).scripts().get(Action.STOP));
  }

  /** What koi-guard makes of a check's result. */
  private static String exitCode(List<String> command, String found) {
    if (command.get(2).equals("exit")) {
      return command.get(3);
    }
    for (String rule : command.get(5).split(",", -1)) {
      if (rule.startsWith(found + "=") || (rule.startsWith("*=") && found.equals("1"))) {
        return rule.substring(rule.indexOf('=') + 1);
      }
    }
    return found;
  }

  /** A unit, an OCF agent that can be promoted, or a folder with the named scripts. */
  private static ServiceSpec spec(String service, ServiceRole role) {
    ServiceType type =
        switch (service) {
          case "systemd" -> new ServiceType.Systemd("a.service");
          case "agent" -> new ServiceType.Ocf("p", "a", Map.of());
          default -> new ServiceType.Scripts();
        };
    var options =
        new ServiceOptions(type, null, Map.of(), role, Map.of(), null, 1, 1, null, List.of());
    Map<Action, String> scripts =
        Stream.of(Action.values())
            .filter(action -> service.contains(action.word()))
            .collect(Collectors.toMap(action -> action, _ -> "1"));
    return Stage.spec("s", null, scripts, false)
        .with(options)
        .adapted(service.equals("agent"), "/ocf/resource.d/p/a");
  }
}
