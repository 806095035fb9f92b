package dev.koi.services.definition;

import dev.koi.config.Closest;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An entry {@code service NAME} with its group, for the keys by which services name each other. */
record DefinedService(GroupName group, Entry entry) {

  static List<DefinedService> allOf(Definition definition) {
    List<DefinedService> services = new ArrayList<>();
    definition.forEachService((group, entry) -> services.add(new DefinedService(group, entry)));
    return services;
  }

  String place() {
    return group + "/" + Entries.text(entry);
  }

  boolean isOf(String template) {
    return template.equals(Entries.find(entry.children(), DefinitionTree.TEMPLATE));
  }

  /** Whether a user may mean it by this name. */
  boolean isNamed(String name) {
    return name.equals(place()) || name.equals(Entries.text(entry));
  }

  /** A key or a file that it has on all nodes. */
  Optional<Entry> key(String name) {
    return entry.children().stream().filter(each -> nameOf(each).equals(name)).findFirst();
  }

  Optional<String> value(String name) {
    return key(name).map(Entries::text);
  }

  Stream<Entry> onSingleNodes(String... names) {
    return Entries.inside(entry.children(), DefinitionTree.NODE).stream()
        .filter(each -> List.of(names).contains(nameOf(each)));
  }

  Stream<Entry> anywhere(String... names) {
    return Stream.concat(
        Stream.of(names).flatMap(name -> key(name).stream()), onSingleNodes(names));
  }

  static String nameOf(Entry entry) {
    return DefinitionTree.isFile(entry) ? Entries.text(entry) : entry.key();
  }

  static String ambiguous(String name, List<DefinedService> named) {
    return "several groups have a service %s; write %s"
        .formatted(
            name, named.stream().map(DefinedService::place).collect(Collectors.joining(" or ")));
  }

  static String unknown(String name, Stream<DefinedService> candidates) {
    Stream<String> known =
        candidates.map(each -> name.contains("/") ? each.place() : Entries.text(each.entry()));
    return "the definition has no service "
        + name
        + Closest.to(name, known).map(meant -> "; did you mean " + meant + "?").orElse("");
  }
}
