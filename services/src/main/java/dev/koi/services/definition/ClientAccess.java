package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a service's settings say about how clients reach it.
 *
 * @param provided the addresses and names that it gives to its whole group
 * @param onEachNode whether standbys serve clients too, as those of a pooler do
 * @param unit the systemd unit that it controls
 */
public record ClientAccess(
    List<String> provided, List<Port> ports, boolean onEachNode, @Nullable String unit) {
  public static final ClientAccess NONE = new ClientAccess(List.of(), List.of(), false, null);

  /** The event loop must not read the manifests, so a test keeps these equal to them. */
  static final Map<String, PortParameter> TEMPLATE_PORTS =
      Map.of(
          "postgresql", new PortParameter("PGPORT", "5432"),
          "pgbouncer", new PortParameter("POOLER_PORT", "6432"),
          "mariadb", new PortParameter("MARIADB_PORT", "3306"),
          "redis", new PortParameter("REDIS_PORT", "6379"),
          "valkey", new PortParameter("REDIS_PORT", "6379"),
          "nginx", new PortParameter("NGINX_PORT", "80"));

  /** These may serve clients on a port that koi does not know. */
  private static final List<String> PROGRAMS = List.of("systemd", "run", "haproxy");

  private static final String NFS_PORT = "2049";
  private static final Pattern PUBLISH =
      Pattern.compile("(?:\\[?(.*?)]?:)?([0-9-]+):[0-9-]+(?:/tcp|(/[a-z]+))?");
  private static final Pattern PROBE = Pattern.compile("(?i)\\s*(?:tcp|http)\\s+([0-9]+).*");

  record PortParameter(String variable, String fallback) {}

  /**
   * A port for clients.
   *
   * @param host null if the port is on the group's addresses
   * @param number may be a range, and may end with a protocol other than TCP; empty if unknown
   */
  public record Port(@Nullable String host, String number) {}

  /** Reads the services of a definition, by their groups and names. */
  public static Map<GroupName, Map<String, List<Entry>>> index(Definition definition) {
    Map<GroupName, Map<String, List<Entry>>> groups = new HashMap<>();
    definition.forEachService((group, service) ->
        groups
            .computeIfAbsent(group, _ -> new HashMap<>())
            .put(
                Entries.text(service),
                service.children().stream().filter(key -> !DefinitionTree.isFile(key)).toList()));
    return groups;
  }

  /** Reads a service of the {@link #index}, with the values of this node. */
  public static ClientAccess of(List<Entry> service, NodeName node) {
    List<Entry> keys = DefinitionTree.onNode(service, node);
    String kind =
        Stream.concat(values(keys, DefinitionTree.TEMPLATE), values(keys, "type"))
            .findFirst()
            .orElse("script");
    return read(kind, keys);
  }

  /** Reads an installed service. Its service.conf names no template, so its variables tell. */
  public static ClientAccess of(ServiceOptions options) {
    List<Entry> keys = new ArrayList<>();
    String kind = options.type().word();
    for (var template : TEMPLATE_PORTS.entrySet()) {
      String port = options.environment().get(template.getValue().variable());
      if (port != null && options.type() instanceof ServiceType.Scripts) {
        kind = template.getKey();
        keys.add(Entries.value("port", port));
      }
    }
    if (options.type() instanceof ServiceType.Vip vip) {
      vip.addresses().forEach(each -> keys.add(Entries.value("address", each.leftover().key())));
    } else if (options.type() instanceof ServiceType.Systemd systemd) {
      keys.add(Entries.value("unit", systemd.unit()));
    } else if (options.environment().containsKey("NFS_VERSIONS")) {
      kind = "nfs";
    } else if (options.settings().keySet().containsAll(List.of("name", "server", "ttl"))) {
      kind = "dns";
      keys.add(Entries.value("name", options.settings().getOrDefault("name", "")));
    }
    options
        .settings()
        .forEach((name, value) -> {
          if (name.startsWith("publish.")) {
            keys.add(Entries.value("publish", value));
          }
        });
    if (options.probing().port() != null) {
      keys.add(Entries.value("probe", "tcp " + options.probing().port()));
    }
    if (options.probing().address() != null) {
      keys.add(Entries.value("probe_address", options.probing().address()));
    }
    return read(kind, keys);
  }

  private static ClientAccess read(String kind, List<Entry> keys) {
    List<String> provided =
        switch (kind) {
          case "vip", "bgp" ->
              values(keys, "address").map(text -> text.split("[/ ]", 2)[0]).toList();
          case "dns" -> values(keys, "name").toList();
          default -> List.of();
        };
    String unit = kind.equals("systemd") ? Entries.find(keys, "unit") : null;
    return new ClientAccess(
        provided,
        ports(kind, keys),
        kind.equals("pgbouncer"),
        unit == null || unit.contains(".") ? unit : unit + ".service");
  }

  private static List<Port> ports(String kind, List<Entry> keys) {
    String host = Entries.find(keys, "probe_address");
    PortParameter parameter = TEMPLATE_PORTS.get(kind);
    if (parameter != null) {
      return List.of(new Port(host, values(keys, "port").findFirst().orElse(parameter.fallback())));
    }
    if (kind.equals("nfs")) {
      return List.of(new Port(host, NFS_PORT));
    }
    List<Port> published =
        values(keys, "publish")
            .map(PUBLISH::matcher)
            .filter(Matcher::matches)
            .map(match -> published(match, host))
            .toList();
    if (!published.isEmpty()) {
      return published;
    }
    List<Port> probed =
        values(keys, "probe")
            .map(PROBE::matcher)
            .filter(Matcher::matches)
            .map(match -> new Port(host, match.group(1)))
            .toList();
    return probed.isEmpty() && PROGRAMS.contains(kind) ? List.of(new Port(host, "")) : probed;
  }

  private static Port published(Matcher match, @Nullable String otherwise) {
    String host = match.group(1);
    boolean any = host == null || List.of("", "0.0.0.0", "::").contains(host);
    return new Port(
        any ? otherwise : host, match.group(2) + (match.group(3) == null ? "" : match.group(3)));
  }

  private static Stream<String> values(List<Entry> keys, String name) {
    return Entries.all(keys, name).stream().map(Entries::text);
  }

  /** Where clients connect, if these hosts lead to the service. */
  public List<String> addresses(List<String> hosts) {
    List<String> all = new ArrayList<>(ports.isEmpty() ? provided : List.of());
    for (Port port : ports) {
      for (String host : port.host() == null ? hosts : List.of(port.host())) {
        String bracketed = host.contains(":") ? "[" + host + "]" : host;
        all.add(port.number().isEmpty() ? host : bracketed + ":" + port.number());
      }
    }
    return all;
  }
}
