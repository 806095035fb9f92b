package dev.koi.cli.keepalived;

import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@code vrrp_instance}, with the defaults and corrections that keepalived applies.
 *
 * @param device null if it has only unicast peers
 * @param preemptMillis after how long it takes over from a lower priority; null: never
 */
record Instance(
    Statement block,
    String name,
    @Nullable String device,
    int routerId,
    int priority,
    @Nullable Long preemptMillis) {

  static final int OWNER_PRIORITY = 255;
  private static final int DEFAULT_PRIORITY = 100;

  static Instance read(Statement block, Statement file, Findings findings) throws ImportException {
    Statement id = block.last("virtual_router_id");
    if (id == null) {
      throw block.error("it has no virtual_router_id");
    }
    Statement device = block.last("interface");
    if (device == null
        && (block.entries("unicast_peer").isEmpty() || !block.has("unicast_src_ip"))) {
      throw block.error("it has no interface");
    }
    boolean strict = isStrict(block, file);
    checkProtocol(block, file, strict);
    boolean master = startsAsMaster(block, findings);
    Statement given = block.last("priority");
    int priority =
        given != null
            ? given.number(1, 1, OWNER_PRIORITY)
            : master ? OWNER_PRIORITY : DEFAULT_PRIORITY;
    return new Instance(
        block,
        block.word(1),
        device == null ? null : deviceName(device, 1),
        id.number(1, 1, 255),
        priority,
        preemption(block, (master && !strict) || priority == OWNER_PRIORITY, strict, findings));
  }

  static String deviceName(Statement statement, int index) throws ImportException {
    String name = statement.word(index);
    if (!name.matches("[!-~&&[^/]]{1,15}")) {
      throw statement.error("expected the name of a network interface");
    }
    return name;
  }

  /** The usual spelling of an IP address; null for any other text. */
  static @Nullable String canonicalAddress(String text) {
    if (!text.matches(
        "(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}|[\\p{XDigit}:.]*:[\\p{XDigit}:.]*")) {
      return null;
    }
    try {
      return InetAddress.ofLiteral(text).getHostAddress();
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  private static boolean isStrict(Statement block, Statement file) {
    Statement mode = block.last("strict_mode");
    return mode == null
        ? file.entries("global_defs").stream()
            .anyMatch(each -> each.keyword().equals("vrrp_strict"))
        : !List.of("off", "no", "false").contains(mode.words().getLast());
  }

  private static void checkProtocol(Statement block, Statement file, boolean strict)
      throws ImportException {
    for (Statement peer : block.entries("unicast_peer")) {
      if (canonicalAddress(peer.keyword()) == null) {
        throw peer.error("expected an IP address");
      }
    }
    for (Statement interval : block.all("advert_int")) {
      interval.millis();
    }
    List<Statement> globals = file.entries("global_defs");
    if (strict && !block.entries("unicast_peer").isEmpty()) {
      throw block.error("keepalived does not start with unicast_peer in strict mode");
    }
    Statement version = block.last("version");
    boolean third =
        version == null
            ? globals.stream().anyMatch(each -> each.words().equals(List.of("vrrp_version", "3")))
            : version.number(1, 2, 3) == 3;
    if ((strict || third)
        && block.entries("virtual_ipaddress").isEmpty()
        && !block.has("no_virtual_ipaddress")) {
      throw block.error("version 3 and strict mode need a virtual_ipaddress");
    }
  }

  private static boolean startsAsMaster(Statement block, Findings findings) throws ImportException {
    boolean master = false;
    for (Statement state : block.all("state")) {
      if (!List.of("MASTER", "BACKUP").contains(state.word(1))) {
        throw state.error("expected MASTER or BACKUP");
      }
      master |= state.word(1).equals("MASTER");
      findings.notNeeded(state, "a node starts as a standby, and the priorities choose the master");
    }
    return master;
  }

  private static @Nullable Long preemption(
      Statement block, boolean always, boolean strict, Findings findings) throws ImportException {
    boolean preempts = true;
    long delay = 0;
    for (Statement statement : block.children()) {
      String keyword = statement.keyword();
      if (List.of("preempt", "nopreempt", "preempt_delay").contains(keyword)) {
        if (keyword.equals("preempt_delay")) {
          delay = statement.millis();
        } else {
          preempts = keyword.equals("preempt");
        }
        if (always && !keyword.equals("preempt")) {
          findings.notNeeded(statement, "keepalived ignores it with state MASTER or priority 255");
        } else if (strict && keyword.equals("preempt_delay")) {
          delay = 0;
          findings.notNeeded(statement, "keepalived ignores it in strict mode");
        }
      }
    }
    if (always) {
      return 0L;
    }
    return preempts ? delay : null;
  }

  /** Where to point for its priority. */
  Statement priorityStatement() {
    Statement given = block.last("priority");
    return given == null ? block : given;
  }
}
