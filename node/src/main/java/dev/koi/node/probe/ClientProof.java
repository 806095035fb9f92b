package dev.koi.node.probe;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.drill.ProbeWatch;
import dev.koi.core.drill.ProofSchedule;
import java.time.Duration;

/** Enters a probe's result into the proof that a service has served a new client. */
final class ClientProof {

  private ClientProof() {}

  /**
   * A failure of the service has a problem of its own, which gives the cause.
   *
   * @param watch has seen the result
   */
  static void note(
      ProofSchedule proof,
      ProbeCall.Result result,
      ProbeWatch watch,
      Duration interval,
      Duration uptime) {
    String service = result.failed() == null ? "" : " of " + result.failed();
    if (result.failure() == null && result.probed()) {
      proof.passed(interval, uptime);
    } else if (result.failure() == null) {
      proof.unprovable("its probe is missing, or has no port to use", interval, uptime);
    } else if (result.unchecked()) {
      proof.failed("the probe" + service + " cannot be started", uptime);
    } else if (watch.failure() == null) {
      proof.waits("the probe" + service + " fails", uptime);
    } else {
      proof.failed("the probe" + service + " fails", uptime);
    }
  }
}
