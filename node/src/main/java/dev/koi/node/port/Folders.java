package dev.koi.node.port;

import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.util.Set;

/** Reads the folders that hold the groups' scripts. Nothing here blocks. */
public interface Folders {

  /**
   * Where a group's services are.
   *
   * @param folder the services folder; of a package, the folder of its control script
   * @param workingDir where services that are single executables run
   * @param runDir the daemon's, where services of type run have their lock files
   */
  record Source(GroupSpec.Type type, String folder, String workingDir, String runDir) {}

  /**
   * Reads the source now and whenever it changes; each result arrives as an {@link Event.Look} of
   * this group. Replaces an earlier watch of the group.
   */
  void watch(GroupName group, Source source);

  /**
   * Asks a package's control script for its parameters; exactly one {@link Event.PackageRead}
   * follows.
   *
   * @param nodes whose priority to ask for, beside the hosts that the script's text names
   */
  void readPackage(long ticket, GroupName group, String folder, Set<NodeName> nodes);

  /** Ends the group's watch, if there is one. */
  void unwatch(GroupName group);
}
