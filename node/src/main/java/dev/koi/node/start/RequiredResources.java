package dev.koi.node.start;

import dev.koi.config.Configuration;
import dev.koi.core.name.Tiebreak;
import dev.koi.core.problem.ProblemKind;
import dev.koi.node.real.RealLedger;
import dev.koi.node.real.ResourceCheck.Requirement;
import dev.koi.node.real.ResourceCheck.Resource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The files and folders that a running daemon needs, each folder before its content. */
final class RequiredResources {

  private static final String RESTART = "restart koinode on this node";
  private static final String NO_RESTART = "koinode can neither reload nor start again";

  private RequiredResources() {}

  /**
   * The list for this configuration.
   *
   * @param guard koi-guard, null if the daemon started without it
   * @param files the configuration files
   */
  static List<Resource> of(
      Configuration configuration, Path socket, @Nullable Path guard, List<Path> files) {
    List<Resource> all = new ArrayList<>();
    state(configuration, all);
    runDir(configuration, socket, all);
    fenceAgents(configuration, all);
    if (guard != null) {
      all.add(
          new Resource(
              "The guard binary",
              guard,
              Requirement.EXECUTABLE,
              configuration.node().runner(),
              "guards and the script launcher cannot be started again",
              "put it back: run bin/build, or install koi again"));
    }
    String keyFile = configuration.cluster().keyfile();
    if (keyFile != null) {
      all.add(
          new Resource(
              "The key file",
              Path.of(keyFile),
              Requirement.READABLE,
              false,
              NO_RESTART,
              "copy it from another node, with mode 0600"));
    }
    for (Path file : files) {
      all.add(
          new Resource(
              "The configuration file",
              file,
              Requirement.READABLE,
              false,
              NO_RESTART,
              "put it back"));
    }
    return all;
  }

  private static void fenceAgents(Configuration configuration, List<Resource> all) {
    Configuration.Fence fence = configuration.fence();
    if (fence == null
        || configuration.cluster().tiebreak() != Tiebreak.FENCE
        || !configuration.node().elector()) {
      return;
    }
    Set<String> programs = new TreeSet<>();
    fence.command().stream().limit(1).filter(word -> word.startsWith("/")).forEach(programs::add);
    fence.agents().values().forEach(agent -> programs.add(agent.program()));
    for (String program : programs) {
      all.add(
          new Resource(
              "The fence agent",
              Path.of(program),
              Requirement.EXECUTABLE,
              true,
              "the tiebreak cannot use it",
              "install it; Debian has the ClusterLabs agents in the package fence-agents",
              ProblemKind.FENCE_AGENT_UNUSABLE));
    }
  }

  private static void state(Configuration configuration, List<Resource> all) {
    Path folder = Path.of(configuration.node().stateDir()).toAbsolutePath();
    String forgets = "epochs and votes are not saved for the next start";
    String next =
        "put the original back if it was moved; otherwise " + RESTART + ", one node at a time";
    all.add(new Resource("The state folder", folder, Requirement.SAME_FOLDER, true, forgets, next));
    all.add(
        new Resource(
            "The state file", folder.resolve("state"), Requirement.READABLE, true, forgets, next));
    all.add(
        new Resource(
            "The lock file",
            folder.resolve("lock"),
            Requirement.SAME_FILE,
            false,
            "a second daemon could use this state folder",
            RESTART));
    if (configuration.cluster().hasStore() && configuration.node().elector()) {
      Path store = folder.resolve(RealLedger.FOLDER);
      String loses = "this member's copy of the store is not saved for the next start";
      all.add(new Resource("The store folder", store, Requirement.SAME_FOLDER, true, loses, next));
    }
    all.add(
        new Resource(
            "The state folder",
            folder,
            Requirement.WRITABLE,
            true,
            "this node may be unable to record a failover",
            "free space or repair the disk; it is checked again by itself"));
  }

  private static void runDir(Configuration configuration, Path socket, List<Resource> all) {
    Path folder = Path.of(configuration.node().runDir()).toAbsolutePath();
    boolean guarded = configuration.node().guards().on() && configuration.node().runner();
    String next = RESTART + ", and keep clean-up jobs out of node.run_dir";
    String unreachable = "koi cannot reach this daemon on its socket";
    String unguarded = "guards cannot be armed or started again";
    all.add(
        new Resource(
            "The run folder",
            folder,
            Requirement.SAME_FOLDER,
            guarded,
            guarded ? unguarded + ", and " + unreachable : unreachable,
            next));
    all.add(new Resource("The socket", socket, Requirement.SAME_FILE, false, unreachable, next));
    if (guarded) {
      all.add(
          new Resource(
              "The guards' shared file",
              folder.resolve("cells"),
              Requirement.SAME_FILE,
              true,
              "a guard or launcher that starts again would not see the lease",
              next));
      all.add(
          new Resource(
              "The run folder",
              folder,
              Requirement.WRITABLE,
              true,
              "this node may be unable to become master",
              "free space there, or make it writable; it is checked again by itself"));
    }
  }
}
