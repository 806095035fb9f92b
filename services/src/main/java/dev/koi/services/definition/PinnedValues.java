package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Completes values whose meaning can change, such as an image's tag, to {@code VALUE@PIN}. The
 * stored definition then means the same on every node, also on one that joins later, and in a
 * rollback.
 */
public final class PinnedValues {

  /** Finds what a value means now. */
  @FunctionalInterface
  public interface Resolver {
    /** Returns the value with its pin. */
    String pin(Template template, String variable, String value)
        throws TemplateException, IOException;
  }

  private final Map<String, List<Entry>> present = new HashMap<>();
  private final Resolver resolver;

  private PinnedValues(Definition current, Resolver resolver) {
    this.resolver = resolver;
    current.forEachService(
        (group, service) -> present.put(group + "/" + service.value(), keys(service)));
  }

  /**
   * The definition with all pins. A value keeps the pin that it has in {@code current}, so that an
   * unrelated change brings no new version and needs no registry.
   *
   * @throws TemplateException with the value's place and the cause
   */
  public static Definition addTo(Definition wanted, Definition current, Resolver resolver)
      throws TemplateException, IOException {
    if (!lacksPin(wanted)) {
      return wanted;
    }
    PinnedValues pins = new PinnedValues(current, resolver);
    List<Entry> entries = new ArrayList<>();
    for (Entry entry : wanted.entries()) {
      entries.add(entry.key().equals(DefinitionTree.GROUP) ? pins.group(entry) : entry);
    }
    return Definition.of(entries);
  }

  /** Whether {@link #addTo} may change it. */
  public static boolean lacksPin(Definition definition) {
    List<Entry> entries = definition.serviceEntries();
    return Entries.all(entries, DefinitionTree.TEMPLATE).stream()
        .flatMap(each -> TemplateCatalog.pinnedVariables(Entries.text(each)).keySet().stream())
        .flatMap(parameter -> Entries.all(entries, parameter).stream())
        .anyMatch(key -> !Entries.text(key).contains("@"));
  }

  /** The keys of a service, with those for single nodes. */
  static List<Entry> keys(Entry service) {
    List<Entry> keys = new ArrayList<>(service.children());
    keys.addAll(Entries.inside(service.children(), DefinitionTree.NODE));
    return keys;
  }

  private Entry group(Entry group) throws TemplateException, IOException {
    List<Entry> children = new ArrayList<>();
    for (Entry child : group.children()) {
      String template = Entries.find(child.children(), DefinitionTree.TEMPLATE);
      children.add(
          DefinitionTree.isService(child) && template != null
              ? section(child, template, Entries.text(group) + "/" + child.value())
              : child);
    }
    return Entries.with(group, children);
  }

  private Entry section(Entry section, String template, String place)
      throws TemplateException, IOException {
    Map<String, String> variables = TemplateCatalog.pinnedVariables(template);
    List<Entry> children = new ArrayList<>();
    for (Entry key : section.children()) {
      String variable = variables.get(key.key());
      if (DefinitionTree.isNodeValues(key)) {
        children.add(section(key, template, place));
      } else if (variable == null || key.section() || Entries.text(key).contains("@")) {
        children.add(key);
      } else {
        children.add(Entries.with(key, pinned(key, template, variable, place)));
      }
    }
    return Entries.with(section, children);
  }

  private String pinned(Entry key, String template, String variable, String place)
      throws TemplateException, IOException {
    String value = Entries.text(key);
    for (Entry known : Entries.all(present.getOrDefault(place, List.of()), key.key())) {
      if (Entries.text(known).startsWith(value + "@")) {
        return Entries.text(known);
      }
    }
    try {
      return resolver.pin(TemplateCatalog.named(template), variable, value);
    } catch (TemplateException e) {
      String at = key.at().file().isEmpty() ? "" : key.at() + ": ";
      throw new TemplateException(
          at + "service " + place.replaceFirst("^default/", "") + ": " + e.getMessage());
    }
  }
}
