package dev.koi.house;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Arrows and purity. */
@Tag("cold")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BytecodeTest {

  private static final String SAMPLE = "dev.koi.house.sample";
  private static final String SAMPLE_CORE = SAMPLE + ".core";

  private final JavaClasses all = CompiledClasses.ALL;

  @Test
  void modulesKnowEachOtherOnlyAsDrawn() {
    for (String module : House.MODULES) {
      assertThat(broken(ArrowRules.arrows("dev.koi", module.replace('/', '.')), all)).isEmpty();
    }
  }

  @Test
  void wireTouchesNothing() {
    for (Facility facility : Facility.values()) {
      assertThat(facility.users(all, "dev.koi.wire.")).as(facility.name()).isEmpty();
    }
  }

  @Test
  void driversDecideFromFactsAlone() {
    for (String part : List.of("kit.contract", "kit.policy", "postgresql.facts", "postgresql.plan",
        "mariadb.facts", "mariadb.plan")) {
      String name = "dev.koi.drivers." + part;
      for (Facility facility : Facility.values()) {
        assertThat(facility.users(all, name + ".")).as(facility.name()).isEmpty();
      }
      assertThat(broken(PurityRules.asksNothing(name), all)).isEmpty();
    }
  }

  @Test
  void thePackagesOfDriversUseOnlyEarlierOnes() {
    List<String> order = List.of("contract", "policy", "facts", "plan", "io", "status", "action", "host");
    for (int i = 1; i < order.size(); i++) {
      String[] later =
          order.stream().skip(i).map(name -> "dev.koi.drivers.*." + name).toArray(String[]::new);
      ArchRule rule = ArchRuleDefinition.noClasses()
          .that().resideInAPackage("dev.koi.drivers.*." + order.get(i - 1))
          .should().dependOnClassesThat().resideInAnyPackage(later);
      assertThat(broken(rule, all)).isEmpty();
    }
  }

  /** A resident driver's own output goes nowhere. */
  @Test
  void driversPrintOnlyThroughTheirCall() {
    assertThat(Facility.CONSOLE.users(all, "dev.koi.drivers."))
        .allMatch(user -> user.matches(".*(DriverMain#run|#main)"));
  }

  @Test
  void configTouchesOnlyFiles() {
    for (Facility facility : List.of(Facility.PROCESSES, Facility.NETWORK, Facility.CONSOLE)) {
      assertThat(facility.users(all, "dev.koi.config.")).as(facility.name()).isEmpty();
    }
  }

  @Test
  void servicesPrintNothingAndUseTheNetworkOnlyToFindAnInterface() {
    assertThat(Facility.CONSOLE.users(all, "dev.koi.services.")).isEmpty();
    assertThat(Facility.NETWORK.users(all, "dev.koi.services."))
        .allMatch(user -> user.startsWith("dev.koi.services.GatewayInterface#"));
  }

  /** The journal and the state file write in place, and the doctor measures a flush. */
  @Test
  void oneClassWritesFilesDurably() {
    assertThat(Facility.FLUSHES.users(all, "dev.koi."))
        .filteredOn(user -> !user.matches(".*[.](node.journal[.]|VersionFile#|MachineCheck#).*"))
        .filteredOn(user -> !user.equals("dev.koi.drivers.kit.io.Disk#sync")) // drivers use no other module
        .isNotEmpty()
        .allMatch(user -> user.startsWith("dev.koi.config.file.DurableFiles#"));
  }

  @Test
  void eachFacilityIsFound() {
    JavaClasses classes = sample();
    for (Facility facility : Facility.values()) {
      assertThat(facility.users(classes, SAMPLE))
          .contains(SAMPLE + ".wire.Busy#" + facility.name().toLowerCase(Locale.ROOT))
          .noneMatch(user -> user.contains(".Pure"));
    }
  }

  @Test
  void coreIsPure() {
    JavaClasses classes = CompiledClasses.of("core");
    assertThat(broken(PurityRules.usesOnlyWhatComputes("dev.koi.core"), classes)).isEmpty();
    assertThat(broken(PurityRules.asksNothing("dev.koi.core"), classes)).isEmpty();
    assertThat(broken(PurityRules.keepsItsOrder("dev.koi.core"), classes)).isEmpty();
  }

  @Test
  void anArrowAgainstTheDrawingIsFound() {
    assertThat(broken(ArrowRules.arrows(SAMPLE, "core"), sample()))
        .anyMatch(line -> line.contains("looksUpwards"))
        .noneMatch(line -> line.contains(".Pure"));
  }

  @Test
  void anArrowAsDrawnIsNoFinding() {
    assertThat(broken(ArrowRules.arrows(SAMPLE, "wire"), sample())).isEmpty();
  }

  @Test
  void whatLeavesCoreIsFound() {
    assertThat(broken(PurityRules.usesOnlyWhatComputes(SAMPLE_CORE), sample()))
        .anyMatch(line -> line.contains("startsAThread"))
        .anyMatch(line -> line.contains("opensAFile"))
        .anyMatch(line -> line.contains("awaits"))
        .noneMatch(line -> line.contains(".Pure"));
  }

  @Test
  void clocksAndChanceAreFoundBehindAReferenceToo() {
    assertThat(broken(PurityRules.asksNothing(SAMPLE_CORE), sample()))
        .anyMatch(line -> line.contains("readsTheClock()"))
        .anyMatch(line -> line.contains("readsTheClockLater()"))
        .anyMatch(line -> line.contains("rollsDice()"))
        .noneMatch(line -> line.contains(".Pure"));
  }

  @Test
  void anOrderThatChangesFromRunToRunIsFound() {
    assertThat(broken(PurityRules.keepsItsOrder(SAMPLE_CORE), sample()))
        .anyMatch(line -> line.contains("forgetsTheOrder"))
        .anyMatch(line -> line.contains("collectsWithoutOrder"))
        .anyMatch(line -> line.contains("listsWithoutOrder"))
        .anyMatch(line -> line.contains("hashes") && line.contains("HashMap.<init>"))
        .anyMatch(line -> line.contains("hashes") && line.contains("HashSet.<init>"))
        .noneMatch(line -> line.contains(".Pure"));
  }

  private static JavaClasses sample() {
    return new ClassFileImporter().importPackages(SAMPLE);
  }

  private static List<String> broken(ArchRule rule, JavaClasses classes) {
    return rule.allowEmptyShould(true).evaluate(classes).getFailureReport().getDetails();
  }
}
