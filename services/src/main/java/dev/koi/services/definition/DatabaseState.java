package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.ServicePlace;
import dev.koi.services.ServiceFile;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What koi itself keeps of a database in the definition: the generated password of its owner, and
 * whether it waits for a restore. Users' files have neither, so each change carries them over.
 */
public final class DatabaseState {

  private static final String AWAITS = "await_restore";
  private static final int PASSWORD_BYTES = 24;

  private DatabaseState() {}

  /** Whether the definition has a database that is declared, or that a service starts after. */
  public static boolean concerns(Definition definition) {
    return DefinedService.allOf(definition).stream().anyMatch(isManaged(definition));
  }

  private static Predicate<DefinedService> isManaged(Definition definition) {
    DependencyLinks links = definition.dependencyLinks();
    return service ->
        DeclaredDatabases.declares(service)
            || (DeclaredDatabases.mayDeclare(service) && links.isAwaited(service));
  }

  /**
   * The wanted definition with the state of the current one. A database that is new here waits for
   * its restore if it comes from an export.
   *
   * @param current null if it cannot be read
   * @param exported whether the file is known to be an export
   */
  public static Definition carriedOver(
      Definition wanted, @Nullable Definition current, boolean exported) {
    return carriedOver(
        wanted,
        current,
        each ->
            exported
                || each.anywhere(DeclaredDatabases.GENERATED_PASSWORD, AWAITS)
                    .findAny()
                    .isPresent());
  }

  /** The same for an earlier revision of this cluster, whose databases are still on its nodes. */
  public static Definition keptFor(Definition former, @Nullable Definition current) {
    return carriedOver(former, current, _ -> false);
  }

  private static Definition carriedOver(
      Definition wanted, @Nullable Definition current, Predicate<DefinedService> lacksData) {
    Predicate<DefinedService> managed = isManaged(wanted);
    List<DefinedService> known = current == null ? List.of() : DefinedService.allOf(current);
    return completed(
        wanted.withServices((group, entry) -> {
          DefinedService service = new DefinedService(group, entry);
          if (!managed.test(service) || current == null) {
            return entry.children();
          }
          DefinedService before =
              known.stream()
                  .filter(each -> each.place().equals(service.place()))
                  .findFirst()
                  .orElse(null);
          if (before == null) {
            return lacksData.test(service)
                ? with(service, AWAITS, Entries.value(AWAITS, "true"))
                : entry.children();
          }
          return DefinitionTree.override(
              with(service, AWAITS, before.key(AWAITS).orElse(null)),
              before.key(DeclaredDatabases.GENERATED_PASSWORD).stream().toList());
        }));
  }

  /** With a new password for each declared owner that has none. */
  public static Definition completed(Definition definition) {
    return definition.withServices((group, entry) -> {
      DefinedService service = new DefinedService(group, entry);
      if (!DeclaredDatabases.mayDeclare(service)) {
        return entry.children();
      }
      Entry password = null;
      if (DeclaredDatabases.declares(service)
          && service.key(DeclaredDatabases.OWN_PASSWORD).isEmpty()) {
        // An export without secrets refers to one that only its own cluster has.
        password =
            service
                .key(DeclaredDatabases.GENERATED_PASSWORD)
                .filter(file -> file.children().stream().noneMatch(Secrets::isReference))
                .orElseGet(DatabaseState::newPassword);
      }
      return with(service, DeclaredDatabases.GENERATED_PASSWORD, password);
    });
  }

  private static Entry newPassword() {
    byte[] bytes = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(bytes);
    return FileEntries.entry(
        DeclaredDatabases.GENERATED_PASSWORD,
        ServiceFile.text(HexFormat.of().formatHex(bytes) + "\n", true));
  }

  /**
   * With another password for the owner at this database or pooler.
   *
   * @throws IllegalArgumentException if koi has not generated the present one
   */
  public static Definition withNewPassword(Definition definition, @Nullable String name) {
    DeclaredDatabases databases = DeclaredDatabases.of(definition);
    DefinedService database =
        databases.behind(
            databases.named(databases.login(name, DatabaseDriver.JDBC).place().toString()));
    if (database.key(DeclaredDatabases.OWN_PASSWORD).isPresent()) {
      throw new IllegalArgumentException(
          "the definition gives this password; change its file %s, and run `koi apply`"
              .formatted(DeclaredDatabases.OWN_PASSWORD));
    }
    return edited(
        definition, database.place()::equals, DeclaredDatabases.GENERATED_PASSWORD, newPassword());
  }

  /** With the user's choice to use this database as it is. */
  public static Definition begun(Definition definition, ServicePlace database) {
    return edited(definition, database.toString()::equals, AWAITS, Entries.value(AWAITS, "false"));
  }

  /** Says which declared databases get another name, and so start empty. */
  public static List<String> renamings(Definition current, Definition wanted) {
    List<String> warnings = new ArrayList<>();
    for (DefinedService before : DefinedService.allOf(current)) {
      for (DefinedService after : DefinedService.allOf(wanted)) {
        String was = before.value(DeclaredDatabases.DATABASE).orElse("");
        String is = after.value(DeclaredDatabases.DATABASE).orElse("");
        if (before.place().equals(after.place())
            && DeclaredDatabases.declares(before)
            && DeclaredDatabases.declares(after)
            && !was.equals(is)) {
          warnings.add(
              "applications get the database %s, which is empty unless it exists; the data stays in %s"
                  .formatted(is, was));
        }
      }
    }
    return warnings;
  }

  /**
   * A database that can wait for a restore.
   *
   * @param name null for the only one
   * @throws IllegalArgumentException if there is none, or there are several
   */
  public static ServicePlace named(Definition definition, @Nullable String name) {
    DeclaredDatabases databases = DeclaredDatabases.of(definition);
    String named = name == null ? null : databases.behind(databases.server(name)).place();
    List<String> places =
        DefinedService.allOf(definition).stream()
            .filter(isManaged(definition))
            .map(DefinedService::place)
            .filter(place -> named == null || place.equals(named))
            .toList();
    if (places.size() != 1) {
      throw new IllegalArgumentException(
          places.isEmpty()
              ? "only a database that is declared, or that a service starts after, waits for a"
                  + " restore"
              : "name one of " + String.join(", ", places));
    }
    return ServicePlace.parse(places.getFirst());
  }

  /** After the restore of a group's data; empty if nothing has waited for it. */
  public static Optional<Definition> restored(Definition definition, GroupName group) {
    List<String> places =
        DefinedService.allOf(definition).stream()
            .filter(each -> each.group().equals(group) && awaitsRestore(each))
            .map(DefinedService::place)
            .toList();
    return places.isEmpty()
        ? Optional.empty()
        : Optional.of(edited(definition, places::contains, AWAITS, null));
  }

  /** The databases that wait for a restore, each as {@code GROUP/SERVICE}. */
  public static List<String> awaitingRestore(Definition definition) {
    return DefinedService.allOf(definition).stream()
        .filter(DatabaseState::awaitsRestore)
        .map(DefinedService::place)
        .toList();
  }

  private static boolean awaitsRestore(DefinedService service) {
    return DeclaredDatabases.mayDeclare(service) && service.value(AWAITS).orElse("").equals("true");
  }

  private static Definition edited(
      Definition definition, Predicate<String> places, String name, @Nullable Entry value) {
    return definition.withServices((group, entry) -> {
      DefinedService service = new DefinedService(group, entry);
      return places.test(service.place()) ? with(service, name, value) : entry.children();
    });
  }

  /** The service's entries with this key or file replaced, or with null removed. */
  private static List<Entry> with(DefinedService service, String name, @Nullable Entry value) {
    List<Entry> entries = new ArrayList<>(service.entry().children());
    entries.removeIf(each -> DefinedService.nameOf(each).equals(name));
    if (value != null) {
      entries.add(value);
    }
    return entries;
  }
}
