package dev.koi.services;

import dev.koi.config.Configuration;
import dev.koi.config.ResourceOwners;
import dev.koi.config.info.Mistake;
import dev.koi.core.gateway.GatewayServices;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds what two services must not both have. */
public final class ServiceConflicts {

  /**
   * Something that a service has for itself.
   *
   * @param key of service.conf
   * @param item the same text for all its spellings
   */
  private record Claim(String key, String item) {
    Mistake mistake(ServiceConf conf, String text) {
      return conf.mistake(key, item, text);
    }
  }

  /** A report of the group names each address, and must fit into one message. */
  private static final int MAX_ADDRESSES = 256;

  private static final Pattern POOLER = Pattern.compile("(\\[[\\p{XDigit}:]+]|[\\w.-]+)(?::\\d+)?");

  private ServiceConflicts() {}

  /**
   * The errors of a service among the others of its group: a second replicated service, too many
   * addresses, an address, route or unit that another has, and a pooler at an address that moves.
   *
   * @param others by the name to call them
   */
  public static List<Mistake> inGroup(ServiceConf conf, Map<String, ServiceConf> others) {
    List<Mistake> errors = new ArrayList<>(sharedResources(conf, others));
    others.forEach((name, other) -> {
      if (conf.options().replication() != null && other.options().replication() != null) {
        String text = name + " is replicated too, and a group has at most one replicated service";
        errors.add(conf.mistake("replicated", text + "; give one of them a group of its own"));
      }
    });
    errors.addAll(movingPoolers(conf, others.values()));
    int own = addressCount(conf);
    int all = own + others.values().stream().mapToInt(ServiceConflicts::addressCount).sum();
    if (own > 1 && all > MAX_ADDRESSES) {
      String text =
          "the group's services have %d addresses, and the limit is %d; use two groups"
              .formatted(all, MAX_ADDRESSES);
      errors.add(conf.mistake("address", text));
    }
    return errors;
  }

  /** One node pauses a pooler and another resumes it, so both must reach the same one. */
  private static List<Mistake> movingPoolers(ServiceConf conf, Collection<ServiceConf> others) {
    List<Mistake> errors = new ArrayList<>();
    for (String parameter : List.of("poolers", "pooler_nodes")) {
      String value = conf.options().settings().getOrDefault("koi." + parameter, "");
      for (String host : POOLER.matcher(value).results().map(each -> each.group(1)).toList()) {
        String key = new VipAddress(host.replaceAll("[\\[\\]]", ""), null, null, null).key();
        if (host.matches("localhost|127\\.[\\d.]+|\\[::1]")
            || others.stream()
                .anyMatch(other -> claims(other).contains(new Claim("address", key)))) {
          String text =
              "%s: %s leads to another machine after a move; list each pooler by its machine's own address"
                  .formatted(parameter, host);
          errors.add(conf.mistake("settings", text));
        }
      }
    }
    return errors;
  }

  private static int addressCount(ServiceConf conf) {
    return conf.options().type() instanceof ServiceType.Vip vip ? vip.addresses().size() : 0;
  }

  /**
   * The errors of a service whose address, route or unit one of the others has too, in whichever
   * group.
   */
  public static List<Mistake> sharedResources(ServiceConf conf, Map<String, ServiceConf> others) {
    List<Claim> own = claims(conf);
    List<Mistake> errors = new ArrayList<>();
    others.forEach((name, other) -> {
      Set<Claim> theirs = own.isEmpty() ? Set.of() : Set.copyOf(claims(other));
      String text = name + " has it too, and it can belong to one service only";
      own.stream().filter(theirs::contains).forEach(c -> errors.add(c.mistake(conf, text)));
    });
    return errors;
  }

  /** The errors of a service that contradicts koi.conf. */
  public static List<Mistake> withConfiguration(
      ServiceConf conf, GroupName group, Configuration configuration) {
    List<Mistake> errors = new ArrayList<>();
    for (Claim claim : claims(conf)) {
      String use = ResourceOwners.otherUse(configuration, group, claim.item());
      if (use != null) {
        errors.add(claim.mistake(conf, "it " + use));
      }
    }
    String refusal =
        configuration.cluster().gateway() == null ? null : GatewayServices.refusal(conf.options());
    if (refusal != null) {
      errors.add(
          conf.mistake(
              conf.options().replication() == null ? "leftover" : "replicated",
              refusal + "; " + GatewayServices.ADVICE));
    } else if (conf.options().replication() != null && !configuration.cluster().hasStore()) {
      errors.add(
          conf.mistake(
              "replicated", "replication needs the store: set cluster.electors in koi.conf"));
    }
    return errors;
  }

  private static List<Claim> claims(ServiceConf conf) {
    return switch (conf.options().type()) {
      case ServiceType.Vip vip ->
          Stream.concat(
                  vip.addresses().stream().map(address -> new Claim("address", address.key())),
                  vip.routes().stream().map(route -> new Claim("route", route.key())))
              .toList();
      case ServiceType.Systemd systemd -> List.of(new Claim("unit", systemd.unit()));
      case ServiceType.Scripts _, ServiceType.Link _, ServiceType.Run _, ServiceType.Ocf _ ->
          List.of();
    };
  }
}
