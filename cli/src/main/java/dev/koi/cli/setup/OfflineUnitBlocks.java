package dev.koi.cli.setup;

import dev.koi.services.template.GroupFolders;
import dev.koi.services.units.Systemctl;
import dev.koi.services.units.UnitBlocks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Blocks the units of a node's services while koinode does not run, since a boot may come first.
 */
public final class OfflineUnitBlocks {

  private OfflineUnitBlocks() {}

  /**
   * Returns warnings. A daemon that runs is left to do it: one of an earlier release could not
   * start a blocked unit.
   */
  public static List<String> update(
      GroupFolders groups, Map<String, String> environment, Function<IOException, String> cause) {
    String launcher = environment.get("KOI_CALLED");
    if (launcher == null
        || !Systemctl.isAvailable()
        || !Files.notExists(Path.of(groups.configuration().node().runDir(), "koi.sock"))) {
      return List.of();
    }
    return new UnitBlocks(Path.of(launcher), cause)
        .update(groups).stream().map(finding -> finding.text() + "; " + finding.next()).toList();
  }
}
