package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Setting;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.services.ServiceConf;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the addresses and routes of instances into one service of type vip. */
final class Addresses {

  private static final Set<String> ADDRESS_OPTIONS_WITH_VALUE =
      Set.of("scope", "brd", "broadcast", "peer", "preferred_lft");
  private static final Map<String, String> ROUTE_OPTIONS =
      Map.of(
          "via", "via",
          "gw", "via",
          "dev", "dev",
          "oif", "dev",
          "src", "src",
          "metric", "metric",
          "priority", "metric",
          "preference", "metric",
          "table", "table");

  private final Findings findings;
  private final List<Setting> settings = new ArrayList<>(List.of(new Setting("type", "vip")));
  private final Map<String, Statement> addresses = new LinkedHashMap<>();
  private final Set<String> devices = new HashSet<>();

  Addresses(List<Instance> instances, Findings findings) throws ImportException {
    this.findings = findings;
    for (Instance instance : instances) {
      for (String keyword : List.of("virtual_ipaddress", "virtual_ipaddress_excluded")) {
        instance.block().all(keyword).forEach(list -> findings.translated(list, "type vip"));
        for (Statement entry : instance.block().entries(keyword)) {
          if (keyword.equals("virtual_ipaddress") && isOfOtherFamily(entry, instance)) {
            findings.notTranslated(
                entry,
                "keepalived ignores it too, because the first address is of another family; move it"
                    + " to virtual_ipaddress_excluded");
          } else {
            address(entry, instance.device());
          }
        }
      }
    }
    for (Instance instance : instances) {
      instance.block().all("virtual_routes").forEach(list -> findings.translated(list, "type vip"));
      for (Statement entry : instance.block().entries("virtual_routes")) {
        route(entry);
      }
    }
  }

  /** Null without an address. */
  @Nullable Content content() {
    return addresses.isEmpty() ? null : Content.builtIn(settings);
  }

  /** In their usual spelling, with their lines. */
  Map<String, Statement> addresses() {
    return addresses;
  }

  /** The service of type vip watches the links of these. */
  Set<String> devices() {
    return devices;
  }

  private static boolean isOfOtherFamily(Statement entry, Instance instance) {
    Statement first = instance.block().entries("virtual_ipaddress").getFirst();
    return Instance.canonicalAddress(entry.keyword().split("/", 2)[0]) != null
        && entry.keyword().contains(":") != first.keyword().contains(":");
  }

  /** service.conf takes these, but the guards refuse them at the promotion. */
  private static boolean isLocal(String address) {
    InetAddress parsed = InetAddress.ofLiteral(address);
    return parsed.isLoopbackAddress() || (address.contains(":") && parsed.isLinkLocalAddress());
  }

  private void address(Statement entry, @Nullable String usualDevice) throws ImportException {
    String[] parts = entry.keyword().split("/", 2);
    String canonical = Instance.canonicalAddress(parts[0]);
    int bits = parts[0].contains(":") ? 128 : 32;
    // Without a prefix keepalived adds a host address, whereas koi would take the subnet's prefix.
    String prefix = parts.length == 1 ? Integer.toString(bits) : parts[1];
    if (canonical == null || !prefix.matches("[0-9]{1,3}") || Integer.parseInt(prefix) > bits) {
      throw entry.error("expected an IP address, such as 192.0.2.10/24");
    }
    String device = usualDevice;
    String label = "";
    List<String> dropped = new ArrayList<>();
    for (int i = 1; i < entry.words().size(); i++) {
      String option = entry.words().get(i);
      if (option.equals("dev")) {
        device = Instance.deviceName(entry, ++i);
      } else if (option.equals("label") && bits == 32 && entry.word(i + 1).matches("[!-~]+")) {
        label = " label " + entry.word(++i);
      } else if (ADDRESS_OPTIONS_WITH_VALUE.contains(option)) {
        String value = entry.word(++i);
        if (!option.equals("scope") || !value.equals("global")) {
          dropped.add(option + " " + value);
        }
      } else {
        dropped.add(option);
      }
    }
    if (isLocal(canonical)) {
      findings.notTranslated(
          entry,
          "koi moves no link-local IPv6 or loopback address; hosts that use it, as for their"
              + " gateway, need another");
    } else if (device == null || addresses.containsKey(canonical)) {
      findings.notTranslated(
          entry, device == null ? "it has no interface" : "the group has this address already");
    } else if (add(entry, "address", parts[0] + "/" + prefix + " dev " + device + label, dropped)) {
      addresses.put(canonical, entry);
      devices.add(device);
    }
  }

  private void route(Statement entry) throws ImportException {
    if (entry.words().stream().anyMatch(word -> word.matches("(?s).*\\s.*"))) {
      findings.notTranslated(entry, "a value in quotes has a space");
      return;
    }
    String destination = null;
    StringBuilder options = new StringBuilder();
    List<String> dropped = new ArrayList<>();
    for (int i = 0; i < entry.words().size(); i++) {
      String word = entry.words().get(i);
      if (ROUTE_OPTIONS.containsKey(word)) {
        String value = entry.word(++i);
        value = value.matches("inet6?") ? entry.word(++i) : value;
        options.append(' ').append(ROUTE_OPTIONS.get(word)).append(' ').append(value);
      } else if (word.equals("scope") || word.equals("protocol")) {
        dropped.add(word + " " + entry.word(++i));
      } else if (word.equals("no_track")) {
        dropped.add(word);
      } else if (destination == null && word.matches("default6?|any|all|[\\p{XDigit}.:]*[.:].*")) {
        destination = word.equals("default6") ? "::/0" : word.matches("any|all") ? "default" : word;
      } else if (!List.of("to", "unicast", "inet", "inet6").contains(word)) {
        findings.notTranslated(entry, "koi's routes have no '" + word + "'; add it by a script");
        return;
      }
    }
    if (destination == null || addresses.isEmpty()) {
      findings.notTranslated(entry, "a route needs a destination, and an address to follow");
    } else {
      add(entry, "route", destination + options, dropped);
    }
  }

  /** Adds the line if koi's own parser takes it, after those that it has taken. */
  private boolean add(Statement entry, String key, String value, List<String> dropped) {
    settings.add(new Setting(key, value));
    StringBuilder text = new StringBuilder();
    settings.forEach(s -> text.append(s.key() + " " + InfoText.word(s.value()) + "\n"));
    List<Mistake> errors = ServiceConf.parse(ServiceConf.FILE_NAME, text.toString()).errors();
    if (!errors.isEmpty()) {
      settings.removeLast();
      findings.notTranslated(entry, "koi refuses this " + errors.getFirst().text());
    } else if (dropped.isEmpty()) {
      findings.translated(entry, key + " " + value);
    } else {
      findings.different(entry, "it is added without: " + String.join(" ", dropped));
    }
    return errors.isEmpty();
  }
}
