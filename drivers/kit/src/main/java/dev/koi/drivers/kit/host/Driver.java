package dev.koi.drivers.kit.host;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Output;

/**
 * The actions of one kind of database. They may run at the same time, and be killed at any point.
 */
public interface Driver {

  /** Carries out an action, and returns the script's exit code. */
  int run(Invocation call, Output out);

  /** Whether the server of this earlier call runs, so that more calls are to be expected. */
  boolean isServerRunning(Invocation call);
}
