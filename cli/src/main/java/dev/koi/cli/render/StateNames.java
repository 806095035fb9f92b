package dev.koi.cli.render;

import dev.koi.core.message.NodeState;
import dev.koi.core.message.ServiceState;

/**
 * The names of states in text. JSON, script variables and {@code koi tree} are read by programs,
 * and keep the original koi's {@code Slave} and {@code Started}.
 */
final class StateNames {

  private static final String STANDBY = "Standby";

  private StateNames() {}

  static String of(NodeState state) {
    return state == NodeState.SLAVE ? STANDBY : state.word();
  }

  static String of(ServiceState state) {
    return state == ServiceState.STARTED ? STANDBY : state.word();
  }
}
