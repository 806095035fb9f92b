package dev.koi.node.base;

import dev.koi.config.Configuration;
import dev.koi.config.ScsiFence;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.Ending;
import dev.koi.core.tenure.DiskRegistration.Result;
import dev.koi.node.port.Scripts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Builds the calls of {@code scsi-reservations.sh}, and reads their results. */
public final class ScsiPrograms {

  /** The script's $0. */
  public static final String NAME = "scsi-reservations.sh";

  private static final String SCRIPT = read();
  private static final int NOT_REGISTERED = 10;
  private static final int NOT_PERSISTENT = 11;

  private ScsiPrograms() {}

  public static Scripts.Launch check(long id, ScsiFence own, String runDir) {
    return launch(id, "check", own, Map.of("KOI_SCSI_LOCK", lock(runDir)), Scripts.UNLOGGED);
  }

  /** With a {@code master}, the program does not make a reservation that is missing. */
  public static Scripts.Launch register(
      long id, ScsiFence own, String runDir, @Nullable NodeName master) {
    Map<String, String> variables =
        Map.of(
            "KOI_SCSI_LOCK", lock(runDir),
            "KOI_SCSI_AGENT", own.agent().program(),
            "KOI_SCSI_INPUT", own.registration(),
            "KOI_SCSI_MASTER", master == null ? "" : master.text());
    return launch(id, "register", own, variables, Scripts.UNLOGGED);
  }

  /** Both nodes must have a {@link Configuration.Fence#disk}. */
  public static Scripts.Launch fence(
      long id, Configuration.Fence fence, NodeName self, NodeName target) {
    SortedSet<String> spared = new TreeSet<>();
    for (NodeName node : fence.agents().keySet()) {
      ScsiFence other = fence.disk(node);
      if (other != null && (node.equals(self) || !node.equals(target))) {
        spared.add(other.key());
      }
    }
    Map<String, String> variables =
        Map.of(
            "KOI_SCSI_TARGET", Objects.requireNonNull(fence.disk(target)).key(),
            "KOI_SCSI_SPARED", String.join(" ", spared));
    ScsiFence own = Objects.requireNonNull(fence.disk(self));
    return launch(id, "fence", own, variables, "fence " + target);
  }

  /** Of a check or a registration. */
  public static Result result(Ending.Report report) {
    String said = report.lastLines().isEmpty() ? "no output" : report.lastLines().getLast();
    return switch (report.ending()) {
      case Ending.Exited(int code) when code == 0 -> new Result.Registered(null);
      case Ending.Exited(int code) when code == NOT_PERSISTENT -> new Result.Registered(said);
      case Ending.Exited(int code) when code == NOT_REGISTERED -> new Result.Missing(said);
      case Ending.Exited _ -> new Result.Failed(said);
      case Ending.Signalled(int signal) -> new Result.Failed("killed by signal " + signal);
      case Ending.NotBegun(String why) -> new Result.Failed(why);
    };
  }

  private static Scripts.Launch launch(
      long id, String action, ScsiFence own, Map<String, String> variables, String label) {
    // The text goes through the environment, where it does not fill the output of ps.
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", "eval \"$KOI_SCSI_SCRIPT\"", NAME, action));
    command.addAll(own.devices());
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("KOI_SCSI_SCRIPT", SCRIPT);
    environment.put("KOI_SCSI_TOOL", own.tool());
    environment.put("KOI_SCSI_KEY", own.key());
    return Scripts.Launch.ofNoGroup(id, command, environment, label);
  }

  private static String lock(String runDir) {
    return runDir + "/scsi.lock";
  }

  private static String read() {
    try (InputStream in = Objects.requireNonNull(ScsiPrograms.class.getResourceAsStream(NAME))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
