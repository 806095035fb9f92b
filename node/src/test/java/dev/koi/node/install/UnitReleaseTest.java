package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import dev.koi.services.units.ServiceUnits;
import dev.koi.services.units.ServiceUnits.Kind;
import dev.koi.services.units.UnitFacts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnitReleaseTest {

  private static final List<UnitFacts> UNITS =
      List.of(
          unit("a", "enabled"), unit("b", "enabled"), unit("c", "generated"), unit("d", "static"));

  @Test
  void aUsersUnitsStayAsTheyAreOnlyWhereTheServiceGoesOn() {
    ServiceUnits own = service(Kind.MASTER_ONLY, "a");
    assertThat(UnitRelease.of(own, true, "a")).isEqualTo(new UnitRelease(List.of(), List.of()));
    assertThat(UnitRelease.of(own, false, null))
        .isEqualTo(new UnitRelease(List.of("a", "b"), List.of("c")));
  }

  @Test
  void onlyOneUnitKeepsADatabase() {
    ServiceUnits database = service(Kind.DATABASE, "");
    assertThat(UnitRelease.of(database, true, "b").disable()).containsExactly("a");
    assertThat(UnitRelease.of(database, false, null).disable()).containsExactly("a", "b");
  }

  @Test
  void aRemovalNamesTheUnitsThatABootWouldStart() {
    var stopped =
        new UnitFacts("a", true, "inactive", "enabled", true, List.of(), List.of(), List.of());
    var idle =
        new ServiceUnits(GroupName.DEFAULT, Path.of("/s"), Kind.MASTER_ONLY, "a", List.of(stopped));
    assertThat(UnitRelease.warnings(idle))
        .singleElement()
        .asString()
        .startsWith("koi no longer blocks a,");
  }

  private static ServiceUnits service(Kind kind, String named) {
    return new ServiceUnits(GroupName.DEFAULT, Path.of("/s"), kind, named, UNITS);
  }

  private static UnitFacts unit(String id, String state) {
    return new UnitFacts(id, true, "active", state, true, List.of(), List.of(), List.of());
  }
}
