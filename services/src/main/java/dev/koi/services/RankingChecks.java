package dev.koi.services;

import dev.koi.core.message.Action;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Refuses {@code on_failure rank} for a service that does more than check. Its status would no
 * longer tell koi that it has stopped, or that it is promoted without a lease.
 */
final class RankingChecks {

  private static final String ONLY_CHECKS = "rank is for a service that only checks, and ";
  private static final String OWN_SERVICE = "; put the check into a service of its own";

  private RankingChecks() {}

  /** Why a service with these settings cannot be a ranking check; empty if it can. */
  static Optional<String> objection(ServiceOptions options) {
    ServiceType type = options.type();
    String why;
    if (type instanceof ServiceType.Vip
        || type instanceof ServiceType.Run
        || type instanceof ServiceType.Systemd
        || type instanceof ServiceType.Ocf) {
      why = "type " + type.word() + " is started and stopped" + OWN_SERVICE;
    } else if (options.replication() != null) {
      why = "this one is replicated" + OWN_SERVICE;
    } else if (options.role() != null && options.role() != ServiceRole.ANY) {
      why = "it must run on every node to compare them; remove the role";
    } else if (!options.leftovers().isEmpty()) {
      why = "this one has a leftover" + OWN_SERVICE;
    } else if (options.standbyOf() != null) {
      why = "standby_of keeps the group from a node" + OWN_SERVICE;
    } else {
      return Optional.empty();
    }
    return Optional.of(ONLY_CHECKS + why);
  }

  /** Why a service with these files cannot be the ranking check that its settings ask for. */
  static Optional<String> objection(ServiceConf conf, Predicate<String> hasFile) {
    if (!conf.options().ranksOnly()
        || !conf.errors().isEmpty()
        || !(conf.options().type() instanceof ServiceType.Scripts)) {
      return Optional.empty();
    }
    List<String> others =
        Stream.of(Action.START, Action.STOP, Action.PROMOTE, Action.DEMOTE)
            .map(Action::word)
            .filter(hasFile)
            .toList();
    if (!others.isEmpty()) {
      return Optional.of(ONLY_CHECKS + "this one has " + String.join(", ", others) + OWN_SERVICE);
    }
    return hasFile.test(Action.STATUS.word())
        ? Optional.empty()
        : Optional.of("rank needs a status script");
  }
}
