package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.ServiceName;
import dev.koi.core.rollout.RunningUnit;
import dev.koi.core.service.ServiceType;
import dev.koi.services.units.ServiceUnits;
import dev.koi.services.units.UnitFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningUnitsTest {

  @Test
  void aUnitMayBelongToAUsersScriptOrToTheServiceWhoseLeftoverItIs(@TempDir Path folder)
      throws IOException {
    assertThat(mayStart(folder, "", true)).isTrue();
    assertThat(mayStart(folder, "", false)).isFalse();
    assertThat(mayStart(folder, "leftover crm.service", false)).isTrue();
    assertThat(mayStart(folder, "type systemd\nunit mail.service", true)).isFalse();
  }

  @Test
  void theRunningJobOfATimerIsNamedUnlessKoiRunsTheTimerAlready(@TempDir Path folder)
      throws IOException {
    TestNode node = new TestNode(folder, "");
    CopyPlan plan = node.plan(service("bill", "bill.timer"));
    note(plan, "bill.timer", List.of("bill.service"));
    assertThat(plan.warnings)
        .containsExactly(
            "caution: taking over bill.timer would interrupt the running job bill.service");

    node.apply(service("bill", "bill.timer"));
    CopyPlan renamed = node.plan(service("invoice", "bill.timer"));
    note(renamed, "bill.timer", List.of("bill.service"));
    assertThat(renamed.warnings).isEmpty();
    assertThat(renamed.running).isEmpty();
  }

  @Test
  void aServiceThatGetsAnotherUnitTakesItOver(@TempDir Path folder) throws IOException {
    TestNode node = new TestNode(folder, "");
    node.apply(service("crm", "crm.service"));
    CopyPlan plan = node.plan(service("crm", "crm2.service"));
    ServicePlan changed = plan.services.getFirst();
    assertThat(RunningUnits.getsUnit(changed, new ServiceType.Systemd("crm.service"))).isFalse();
    assertThat(RunningUnits.getsUnit(changed, new ServiceType.Systemd("crm2.service"))).isTrue();
    note(plan, "crm2.service", List.of());
    assertThat(plan.running).flatExtracting(RunningUnit::names).containsExactly("crm2.service");
  }

  private static String service(String name, String unit) {
    return "service %s { type systemd unit %s }".formatted(name, unit);
  }

  private static void note(CopyPlan plan, String unit, List<String> jobs) throws IOException {
    ServicePlan service =
        plan.services.stream().filter(each -> each.wanted() != null).findFirst().orElseThrow();
    var active =
        new UnitFacts(unit, true, "active", "enabled", true, List.of(), List.of(), List.of());
    var units =
        new ServiceUnits(
            service.group(),
            service.wanted().folder(),
            ServiceUnits.Kind.MASTER_ONLY,
            unit,
            List.of(active));
    RunningUnits.note(plan, service, units, jobs);
  }

  private static boolean mayStart(Path folder, String settings, boolean involved)
      throws IOException {
    Files.writeString(folder.resolve("service.conf"), settings + "\n");
    var service = new InstalledService(new ServiceName("old"), null, folder, null);
    return RunningUnits.mayStart(service, involved, List.of("crm.service"));
  }
}
