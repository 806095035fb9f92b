package dev.koi.wire.services;

import dev.koi.core.guard.Leftover;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.ServiceType;
import dev.koi.wire.config.Configuration;
import dev.koi.wire.config.ResourceOwners;
import dev.koi.wire.info.Mistake;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds what two services must not both have. */
public final class ServiceConflicts {

  private ServiceConflicts() {}

  /**
   * The errors of a service among the others of its group: a second replicated service, and an
   * address or unit that another has.
   *
   * @param others by the name to call them
   */
  public static List<Mistake> inGroup(ServiceConf conf, Map<String, ServiceConf> others) {
    List<Mistake> errors = new ArrayList<>(sharedResources(conf, others));
    others.forEach(
        (name, other) -> {
          if (conf.options().replication() != null && other.options().replication() != null) {
            String text =
                name + " is replicated too, and a group has at most one replicated service";
            errors.add(conf.mistake("replicated", text + "; give one of them a group of its own"));
          }
        });
    return errors;
  }

  /**
   * The errors of a service whose address or unit one of the others has too, in whichever group.
   */
  public static List<Mistake> sharedResources(ServiceConf conf, Map<String, ServiceConf> others) {
    String resource = resource(conf);
    return others.entrySet().stream()
        .filter(other -> resource != null && resource.equals(resource(other.getValue())))
        .map(
            other ->
                mistake(
                    conf, other.getKey() + " has it too, and it can belong to one service only"))
        .toList();
  }

  /** The errors of a service that contradicts koi.conf. */
  public static List<Mistake> withConfiguration(
      ServiceConf conf, GroupName group, Configuration configuration) {
    List<Mistake> errors = new ArrayList<>();
    String resource = resource(conf);
    String use = resource == null ? null : ResourceOwners.otherUse(configuration, group, resource);
    if (use != null) {
      errors.add(mistake(conf, "it " + use));
    }
    if (conf.options().replication() != null && !configuration.cluster().hasStore()) {
      errors.add(
          conf.mistake(
              "replicated", "replication needs the store: set cluster.electors in koi.conf"));
    }
    return errors;
  }

  /** Its address or unit, as {@link Leftover#key} spells it; null if it has none. */
  public static @Nullable String resource(ServiceConf conf) {
    return switch (conf.options().type()) {
      case ServiceType.Vip vip -> Leftover.vip(vip.address()).key();
      case ServiceType.Systemd systemd -> systemd.unit();
      case ServiceType.Scripts _, ServiceType.Run _, ServiceType.Ocf _ -> null;
    };
  }

  /** A mistake at the line of its address or unit. */
  public static Mistake mistake(ServiceConf conf, String text) {
    return conf.mistake(
        conf.options().type() instanceof ServiceType.Vip ? "address" : "unit", text);
  }
}
