package dev.koi.services;

import dev.koi.core.service.NetworkArguments;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Has koi-guard compare virtual IPs with this node's network. It changes nothing, and blocks. */
public final class AddressChecks {

  private static final String PROBE_MILLIS = "KOI_VIP_PROBE_MS";
  private static final String TAKEN = "KOI_TAKEN ";

  /**
   * What a review has found.
   *
   * @param misfits the addresses and prefixes that do not fit their interfaces
   * @param taken the cause for the first address that another host answers for, by its
   *     ADDRESS[/PREFIX]
   */
  public record Review(List<String> misfits, Map<String, String> taken) {}

  private final @Nullable Path guard;

  /** A drain asks about hundreds of groups at once. */
  private final Semaphore processes = new Semaphore(8, true);

  /** Without the path of koi-guard, it finds nothing. */
  public AddressChecks(@Nullable Path guard) {
    this.guard = guard;
  }

  /**
   * Examines addresses that are not in use yet. With a time of zero, nothing is sent.
   *
   * @param routed whether a router lies between the nodes, so that they share no segment on which
   *     an address of another subnet could move
   * @throws IOException if they cannot be examined
   */
  public Review review(List<VipAddress> addresses, Duration probeTime, boolean routed)
      throws IOException {
    var vip = new ServiceType.Vip(addresses, List.of(), probeTime);
    List<String> misfits = new ArrayList<>();
    Map<String, String> taken = new HashMap<>();
    for (String line : run(vip, "review", routed ? Map.of("KOI_VIP_ROUTED", "1") : Map.of())) {
      if (line.startsWith(TAKEN)) {
        String[] fields = line.split(" ", 3);
        taken.put(fields[1], fields[2]);
      } else {
        misfits.add(line);
      }
    }
    return new Review(misfits, taken);
  }

  /**
   * Checks that this node could take the addresses and routes from the master, which has them now.
   *
   * @param master its own address; empty if that is unknown
   * @throws IOException with the cause, if it could not
   */
  public void requireTakeover(ServiceType.Vip vip, Map<String, String> environment, String master)
      throws IOException {
    Map<String, String> variables = new HashMap<>(environment);
    variables.put("KOI_MASTER_ADDRESS", master);
    run(vip, "successor", variables);
  }

  private List<String> run(ServiceType.Vip vip, String verb, Map<String, String> environment)
      throws IOException {
    if (guard == null) {
      return List.of();
    }
    List<String> command = new ArrayList<>(List.of(guard.toString()));
    command.addAll(NetworkArguments.of(vip, verb));
    Map<String, String> variables = new HashMap<>(environment);
    if (vip.probeTime() != null) {
      variables.put(PROBE_MILLIS, Long.toString(vip.probeTime().toMillis()));
    }
    try {
      processes.acquire();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
    try {
      CommandOutput output = CommandOutput.of(command, variables);
      if (output.exitCode() != 0) {
        throw new IOException(output.cause());
      }
      return output.out().lines().toList();
    } finally {
      processes.release();
    }
  }
}
