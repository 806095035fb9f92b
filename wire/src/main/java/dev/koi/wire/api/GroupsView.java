package dev.koi.wire.api;

import dev.koi.core.message.NodeState;
import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Groups and their settings: {@code koi group list|show -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param observer the name of the node that answers
 * @param level the active feature level
 */
@Json
public record GroupsView(int version, String observer, int level, List<Entry> groups) {

  public static final int VERSION = 1;

  public GroupsView {
    Checks.version(version, VERSION);
    Checks.present(observer, "observer");
    groups = Checks.list(groups, "groups");
  }

  /**
   * One group.
   *
   * @param status as in {@code koi status}, without candidates
   * @param nodes the runners that have it or are listed for it; empty in a list
   * @param problems that concern this group; empty in a list
   */
  @Json
  public record Entry(
      StatusView.Group status,
      Settings settings,
      List<Runner> nodes,
      List<StatusView.Problem> problems) {

    public Entry {
      Checks.present(status, "groups.status");
      Checks.present(settings, "groups.settings");
      nodes = Checks.list(nodes, "groups.nodes");
      problems = Checks.list(problems, "groups.problems");
    }
  }

  /**
   * The replicated settings of a group.
   *
   * @param type {@code script} or {@code package}
   * @param origin {@code file} (koi.conf) or {@code command} ({@code koi package init})
   * @param groupClass {@code crash-only}, {@code graceful}, {@code watchdog} or {@code fence}
   * @param demoteAfterMillis without a renewal for so long, the master demotes
   * @param failoverAfterMillis without a renewal for so long, another node may be promoted
   * @param runners empty: every runner that has the group
   * @param failbackMillis null: never
   * @param resources addresses, mounts and units
   * @param removed it was removed, and its last master has not released it yet
   * @param preferZone null: it prefers no zone
   */
  @Json
  public record Settings(
      String type,
      String origin,
      @Json.Property("class") String groupClass,
      long demoteAfterMillis,
      long failoverAfterMillis,
      List<String> runners,
      List<String> prefer,
      @Nullable Long failbackMillis,
      List<String> resources,
      boolean removed,
      @Nullable String preferZone) {

    public Settings {
      Checks.present(type, "settings.type");
      Checks.present(origin, "settings.origin");
      Checks.present(groupClass, "settings.class");
      runners = Checks.list(runners, "settings.runners");
      prefer = Checks.list(prefer, "settings.prefer");
      resources = Checks.list(resources, "settings.resources");
    }
  }

  /**
   * A group on one node.
   *
   * @param eligible whether it holds the group or could take it
   * @param reason why, or why not
   * @param failures since its daemon started
   */
  @Json
  public record Runner(
      String name,
      NodeState state,
      boolean eligible,
      String reason,
      long failures,
      List<StatusView.Service> services) {

    public Runner {
      Checks.present(name, "nodes.name");
      Checks.present(state, "nodes.state");
      Checks.present(reason, "nodes.reason");
      services = Checks.list(services, "nodes.services");
    }
  }
}
