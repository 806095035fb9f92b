package dev.koi.config;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.info.Position;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file in the state folder of a node that has run with {@code tiebreak gateway}. Such a koi.conf
 * has no {@code cluster.quorum}, so removing the tiebreak would otherwise allow two masters.
 */
public final class GatewayMark {
  static final int QUORUM = 2;

  private static final String NAME = "gateway-pair";

  private GatewayMark() {}

  public static void write(Path stateDir) throws IOException {
    Path file = stateDir.resolve(NAME);
    if (!Files.exists(file)) {
      String text = "This node has run with tiebreak gateway, so cluster.quorum defaults to 2.\n";
      DurableFiles.write(file, text, DurableFiles.PUBLIC);
    }
  }

  public static void remove(Path stateDir) throws IOException {
    Files.deleteIfExists(stateDir.resolve(NAME));
  }

  /** Sets the quorum of a marked node whose files no longer say how a master is agreed on. */
  static void apply(Values values, Position origin) {
    if (values.get(ClusterSettings.TIEBREAK).equals(TiebreakChoice.NONE)
        && values.get(ClusterSettings.ELECTORS).isEmpty()
        && !values.isWritten(ClusterSettings.QUORUM)
        && new File(values.get(NodeSettings.STATE_DIR), NAME).exists()) {
      Position at = values.positionOf(ClusterSettings.TIEBREAK, origin);
      values.put(new Written(ClusterSettings.QUORUM, "quorum", Integer.toString(QUORUM), at, at));
    }
  }
}
