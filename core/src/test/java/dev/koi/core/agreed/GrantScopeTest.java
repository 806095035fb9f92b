package dev.koi.core.agreed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.lease.Profile;
import dev.koi.core.name.Cast;
import dev.koi.core.name.GroupName;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class GrantScopeTest {

  private static Change declared(String... resources) {
    GroupSpec spec =
        new GroupSpec(
            GroupSpec.Type.SCRIPT,
            GroupSpec.Origin.FILE,
            Profile.FAST.lease(),
            List.of(),
            List.of(),
            null,
            new TreeSet<>(List.of(resources)),
            false);
    return new Change.GroupDeclared(GroupName.DEFAULT, spec);
  }

  @Test
  void aGrantFromBeforeTheUpgradeKeepsTheResourcesOfItsFirstDeclaration() {
    Holder holder = new Holder(Cast.run("a"), Profile.FAST.lease());
    Agreed agreed =
        Agreed.EMPTY.replay(
            List.of(
                new Change.Granted(GroupName.DEFAULT, Cast.epoch(1), holder, null),
                new Change.LevelRaised(FeatureLevel.GROUPS),
                declared("address 10.0.0.1"),
                declared()));

    assertThat(agreed.group(GroupName.DEFAULT).holder().scope().resources())
        .containsExactly("address 10.0.0.1");
  }
}
