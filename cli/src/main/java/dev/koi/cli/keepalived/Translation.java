package dev.koi.cli.keepalived;

import java.time.Duration;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** What koi is to run, whatever form it is written in, and what became of each line. */
public record Translation(List<NodeFile> nodes, List<Group> groups, List<Finding> findings) {

  /**
   * A sync group, or an instance that is in none.
   *
   * @param runners empty: every runner
   * @param failback null: never
   */
  public record Group(
      String name,
      List<String> runners,
      List<String> prefer,
      @Nullable Duration failback,
      List<Service> services) {

    /** Whether each node gives it an IPv4 address, which a pair with a gateway needs. */
    public boolean hasIpv4Address() {
      return services.stream()
          .anyMatch(
              service -> service.byNode().values().stream().allMatch(Content::hasIpv4Address));
    }
  }

  /**
   * A service, as each node of its group has it.
   *
   * @param byNode by {@link NodeFile#node}
   */
  public record Service(String name, Purpose purpose, SequencedMap<String, Content> byNode) {}

  /** What a service is for. Only checks can run beside keepalived. */
  public enum Purpose {
    CHECK(10),
    /** It is demoted after the addresses, as keepalived notifies after it has removed them. */
    NOTIFY(30),
    ADDRESS(50);

    private final int priority;

    Purpose(int priority) {
      this.priority = priority;
    }

    public int priority() {
      return priority;
    }
  }

  /**
   * A service on one node.
   *
   * @param settings the lines of its service.conf
   * @param wrapper null for a built-in type
   * @param commands the text of the file that the wrapper reads
   * @param secret whether that text has users' arguments, which may hold a password
   */
  public record Content(
      List<Setting> settings, @Nullable Wrapper wrapper, String commands, boolean secret) {

    /** For a node whose file lacks a service that other nodes have. */
    static final Content IDLE =
        new Content(List.of(), Wrapper.CHECK, "# This node's keepalived.conf lacks it.\n", false);

    private boolean hasIpv4Address() {
      return settings.stream()
          .anyMatch(
              each -> each.key().equals("address") && !each.value().split(" ", 2)[0].contains(":"));
    }

    static Content builtIn(List<Setting> settings) {
      return new Content(List.copyOf(settings), null, "", false);
    }
  }

  /** A line of service.conf. */
  public record Setting(String key, String value) {

    static Setting ofMillis(String key, long millis) {
      return new Setting(key, duration(millis));
    }
  }

  /** koi takes a large number of seconds for a slip, unless it is in whole minutes. */
  static String duration(long millis) {
    boolean seconds = millis % 1000 == 0 && (millis <= 600_000 || millis % 60_000 == 0);
    return seconds ? millis / 1000 + "s" : millis + "ms";
  }
}
