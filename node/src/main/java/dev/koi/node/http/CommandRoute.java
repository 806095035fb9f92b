package dev.koi.node.http;

import static dev.koi.wire.api.TokenRole.ADMIN;
import static dev.koi.wire.api.TokenRole.OPERATOR;
import static dev.koi.wire.api.TokenRole.VIEWER;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.TokenRole;
import java.util.List;
import java.util.stream.Stream;

/**
 * A command of the CLI as a route: {@code koi group show} is {@code GET /v1/group/show}. A command
 * that is not listed here cannot be reached over HTTP.
 *
 * @param parameters all that it takes
 */
record CommandRoute(Command command, TokenRole role, List<String> parameters) {

  static final List<CommandRoute> ALL =
      List.of(
          read(Command.STATUS, "group", "summary"),
          read(Command.LOCAL, "group"),
          read(Command.FAILURES, "group"),
          read(Command.EVENTS, "node", "group", "last", "maxAgeMillis", "after", "timeoutMillis"),
          read(Command.GROUP_LIST),
          read(Command.GROUP_SHOW, "group"),
          read(Command.WHY, "group"),
          read(Command.FAILOVERS, "group", "last"),
          read(Command.SIMULATE, "action", "node", "group", "zone", "timeoutMillis"),
          read(Command.MEMBER_LIST),
          read(Command.UPGRADE_STATUS),
          read(Command.PACKAGE_STATUS, "group"),
          read(Command.PACKAGE_CHECK, "group"),
          read(Command.DOCTOR, "node"),
          read(Command.EXPORT),
          read(Command.CONFIG_HISTORY),
          read(Command.KV_GET, "key", "stale"),
          read(Command.KV_LIST, "key", "stale", "after"),
          read(Command.KV_EXPORT, "key", "stale", "after"),
          read(Command.KV_WATCH, "key", "since", "after"),
          order(Command.PROMOTE, OPERATOR, "node", "group", "acceptDataLoss"),
          order(Command.DEMOTE, OPERATOR, "group"),
          order(Command.ELECT, OPERATOR, "group", "acceptDataLoss"),
          order(Command.MOVE, OPERATOR, "group", "node", "acceptDataLoss"),
          order(Command.DRAIN, OPERATOR, "node", "zone"),
          order(Command.UNDRAIN, OPERATOR, "node", "zone"),
          order(Command.START, OPERATOR, "node", "group"),
          order(Command.STOP, OPERATOR, "node", "group"),
          order(Command.RECOVER, OPERATOR, "node", "group"),
          order(Command.MAINTENANCE, OPERATOR, "on", "group", "node", "forMillis"),
          order(Command.PACKAGE_RUN, OPERATOR, "group", "node"),
          order(Command.PACKAGE_STOP, OPERATOR, "group", "node"),
          write(Command.KV_SET, "key", "value"),
          write(Command.KV_UNSET, "key"),
          write(Command.KV_IF, "key", "operator", "operand", "value"),
          write(Command.KV_CAS, "key", "revision", "value"),
          write(Command.KV_IMPORT, "values"),
          write(Command.NOOP),
          order(Command.CONFIRM_DEAD, ADMIN, "node", "group"),
          order(Command.REPLICA_FORGET, ADMIN, "group", "node"),
          order(Command.RECONFIGURE, ADMIN, "node"),
          order(Command.MEMBER_ADD, ADMIN, "node"),
          order(Command.MEMBER_REMOVE, ADMIN, "node"),
          order(Command.MEMBER_PROMOTE, ADMIN, "node"),
          order(Command.MEMBER_TRANSFER, ADMIN, "node"),
          order(Command.UPGRADE_FINALIZE, ADMIN),
          order(Command.CANCEL, ADMIN),
          order(Command.PACKAGE_INIT, ADMIN, "group"),
          order(Command.PACKAGE_REMOVE, ADMIN, "group"));

  String method() {
    return command.changesTheCluster() ? "POST" : "GET";
  }

  String path() {
    return "/v1/" + command.word().replace(' ', '/');
  }

  private static CommandRoute read(Command command, String... parameters) {
    return new CommandRoute(command, VIEWER, List.of(parameters));
  }

  private static CommandRoute order(Command command, TokenRole role, String... parameters) {
    return new CommandRoute(
        command, role, join(parameters, "reason", "force", "noWait", "timeoutMillis"));
  }

  /** Without {@code force}, which would allow writes to the stored tokens. */
  private static CommandRoute write(Command command, String... parameters) {
    return new CommandRoute(
        command, OPERATOR, join(parameters, "client", "sequence", "timeoutMillis"));
  }

  private static List<String> join(String[] own, String... common) {
    return Stream.concat(Stream.of(own), Stream.of(common)).toList();
  }
}
