package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.core.service.Probing;
import dev.koi.services.template.NeededKey;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateDefault;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the line {@code defaults 2} adds to the services. The stored definition has only the line,
 * so a released default never changes: another one needs another number.
 */
final class Defaults {

  static final String KEY = "defaults";

  /** What a definition without the line has. */
  static final String FIRST = "1";

  static final String LATEST = "2";

  private static final TemplateDefault PROBE =
      new TemplateDefault(
          "probe_interval", "15s", List.of(), List.of(), "the other nodes use it as a client does");

  private Defaults() {}

  static Definition writeOut(Definition definition) {
    if (!definition.hasNewDefaults()) {
      return definition;
    }
    return definition.withServices((_, service) -> {
      List<Entry> keys = new ArrayList<>(service.children());
      for (TemplateDefault each : of(service)) {
        keys.add(Entries.at(Entries.value(each.key(), each.value()), service.at()));
      }
      return keys;
    });
  }

  /** One line for each key that it adds. */
  static List<String> effects(Definition definition) {
    List<String> lines = new ArrayList<>();
    definition.forEachService((group, service) -> {
      String place = (group + "/" + Entries.text(service)).replaceFirst("^default/", "");
      for (TemplateDefault each : of(service)) {
        lines.add("%s: %s %s: %s".formatted(place, each.key(), each.value(), each.effect()));
      }
    });
    return lines;
  }

  /** The keys that the line has no default for, and that a service lacks on any node. */
  static List<Mistake> missingKeys(Definition definition) {
    List<Mistake> mistakes = new ArrayList<>();
    if (definition.hasNewDefaults()) {
      definition.forEachService((_, service) -> mistakes.addAll(missingKeys(service)));
    }
    return mistakes;
  }

  private static List<Mistake> missingKeys(Entry service) {
    String template = Entries.find(service.children(), DefinitionTree.TEMPLATE);
    List<List<Entry>> variants = new ArrayList<>(List.of(service.children()));
    for (Entry node : Entries.all(service.children(), DefinitionTree.NODE)) {
      variants.add(DefinitionTree.override(service.children(), node.children()));
    }
    List<Mistake> mistakes = new ArrayList<>();
    for (NeededKey needed : TemplateCatalog.neededKeys(template == null ? "" : template)) {
      for (List<Entry> keys : variants) {
        if (needed.isMissingFrom(names(keys))) {
          Entry cause = Entries.all(keys, needed.with()).getFirst();
          String text = "%s needs %s: %s".formatted(needed.with(), needed.key(), needed.advice());
          mistakes.add(new Mistake(cause.at(), text));
        }
      }
    }
    return mistakes;
  }

  private static List<TemplateDefault> of(Entry service) {
    String template = Entries.find(service.children(), DefinitionTree.TEMPLATE);
    Set<String> common = names(service.children());
    Set<String> written = new HashSet<>(common);
    written.addAll(names(Entries.inside(service.children(), DefinitionTree.NODE)));
    List<TemplateDefault> all =
        new ArrayList<>(template == null ? List.of() : TemplateCatalog.defaults(template));
    // A template whose probe needs a parameter declares this default itself.
    if (common.contains(Probing.SCRIPT)
        || (template != null
            && TemplateCatalog.hasFile(template, Probing.SCRIPT)
            && all.stream().noneMatch(each -> each.key().equals(PROBE.key())))) {
      all.removeIf(each -> each.key().equals(PROBE.key()));
      all.addFirst(PROBE);
    }
    // One node's own value of a key leaves the default to the others.
    return all.stream()
        .filter(each -> {
          Set<String> keys = new HashSet<>(written);
          keys.removeIf(key -> key.equals(each.key()) && !common.contains(key));
          return each.appliesTo(keys);
        })
        .toList();
  }

  /**
   * The names of the keys and files, each folder as {@code NAME/}, and each key as {@code
   * KEY=VALUE}.
   */
  private static Set<String> names(List<Entry> entries) {
    Set<String> names = new HashSet<>();
    for (Entry entry : entries) {
      if (DefinitionTree.isFile(entry)) {
        names.add(Entries.text(entry));
        names.add(Entries.text(entry).replaceFirst("/.*", "/"));
      } else if (entry.section()) {
        entry.children().forEach(key -> names.add(entry.key() + "." + key.key()));
      } else {
        names.add(entry.key());
        names.add(entry.key() + "=" + entry.value());
      }
    }
    return names;
  }
}
