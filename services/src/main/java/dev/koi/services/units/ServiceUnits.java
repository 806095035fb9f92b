package dev.koi.services.units;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceRole;
import dev.koi.core.service.ServiceType;
import dev.koi.services.TemplateStamp;
import dev.koi.services.template.ServerUnits;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The systemd units that would run what one service runs.
 *
 * @param folder the service's
 * @param named the unit that its service.conf names; empty unless it has type systemd
 * @param units with type systemd, that unit and then those that koi stops with it
 * @param hasLogin whether they get {@code DATABASE_URL}
 * @param mayBeFrozen whether it has {@code suspend true}
 */
public record ServiceUnits(
    GroupName group,
    Path folder,
    Kind kind,
    String named,
    List<UnitFacts> units,
    boolean hasLogin,
    boolean mayBeFrozen) {

  /** Units that get nothing but a block. */
  public ServiceUnits(
      GroupName group, Path folder, Kind kind, String named, List<UnitFacts> units) {
    this(group, folder, kind, named, units, false, false);
  }

  /** Where two services have the same unit, the earlier kind decides. */
  public enum Kind {
    /** They would open the data of a template's database. */
    DATABASE,
    /** koi starts the unit itself, on the master only. */
    MASTER_ONLY,
    /** koi starts the unit itself, also on standbys. */
    OTHER_ROLE,
    /** They would start a second copy of a program that koi runs without systemd. */
    SERVER
  }

  /** As many as koi-guard stops with a unit. */
  private static final int MAX_RELATED = 64;

  /** The name of the unit that a hand-back writes for a service that has none. */
  public static String standalone(GroupName group, ServiceName service) {
    String name = (group.equals(GroupName.DEFAULT) ? "" : group + ".") + service;
    return name.replaceAll("[^\\w.-]", "_") + "-standalone.service";
  }

  /** Asks systemd, and the service's template. It blocks. */
  public static ServiceUnits find(
      GroupName group, ServiceName name, Path folder, ServiceOptions options) throws IOException {
    if (options.type() instanceof ServiceType.Systemd(String unit)) {
      boolean onMaster = options.role() == null || options.role() == ServiceRole.MASTER;
      return new ServiceUnits(
          group,
          folder,
          onMaster ? Kind.MASTER_ONLY : Kind.OTHER_ROLE,
          unit,
          withRelated(unit),
          options.dependencies().login() != null,
          options.mayBeFrozen());
    }
    List<String> names = new ArrayList<>();
    Kind kind = Kind.SERVER;
    TemplateStamp stamp = TemplateStamp.read(folder).orElse(null);
    if (stamp != null && TemplateCatalog.has(stamp.template())) {
      try {
        Template template = TemplateCatalog.named(stamp.template());
        names.addAll(ServerUnits.of(template, options));
        kind = template.hasData() ? Kind.DATABASE : Kind.SERVER;
      } catch (TemplateException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    String handedBack = standalone(group, name);
    if (Files.exists(UnitBlock.UNIT_FOLDER.resolve(handedBack))) {
      names.add(handedBack);
    }
    List<UnitFacts> units = new ArrayList<>();
    for (String unit : names.stream().distinct().toList()) {
      units.add(Systemctl.show(unit));
    }
    return new ServiceUnits(group, folder, kind, "", List.copyOf(units));
  }

  private static List<UnitFacts> withRelated(String unit) throws IOException {
    List<String> names = new ArrayList<>(List.of(unit));
    List<UnitFacts> found = new ArrayList<>();
    while (found.size() < Math.min(names.size(), MAX_RELATED)) {
      UnitFacts facts = Systemctl.show(names.get(found.size()));
      names.set(found.size(), facts.id());
      found.add(facts);
      facts.related().stream().distinct().filter(one -> !names.contains(one)).forEach(names::add);
    }
    return List.copyOf(found);
  }
}
