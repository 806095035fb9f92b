package dev.koi.services.definition;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.core.name.GroupName;
import dev.koi.services.ServiceFile;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.util.ArrayList;
import java.util.List;

/**
 * Carries the passwords that a cluster derives for applications to a cluster with another key.
 * Those that only the nodes share among themselves are left to the new cluster: in the definition,
 * they would stop the group when somebody applies a file without them.
 */
public record ClientPasswords(DefinitionCipher cipher) {

  /** The definition with each such password of this cluster as a secret file. */
  public Definition addTo(Definition definition) {
    return definition.withServices(
        (group, service) -> DefinitionTree.override(derived(group, service), service.children()));
  }

  /** The definition without those that this cluster derives anyway. */
  public Definition removeOwnFrom(Definition definition) {
    return definition.withServices((group, service) -> {
      List<String> own = derived(group, service).stream().map(ClientPasswords::text).toList();
      return service.children().stream().filter(e -> !own.contains(text(e))).toList();
    });
  }

  /** Those that the definition states, each as {@code GROUP/SERVICE/FILE}. */
  public List<String> statedIn(Definition definition) {
    List<String> found = new ArrayList<>();
    definition.forEachService((group, service) -> {
      for (Entry password : derived(group, service)) {
        if (DefinitionTree.byId(service.children()).containsKey(DefinitionTree.id(password))) {
          found.add(group + "/" + Entries.text(service) + "/" + Entries.text(password));
        }
      }
    });
    return found;
  }

  private List<Entry> derived(GroupName group, Entry service) {
    String name = Entries.find(service.children(), DefinitionTree.TEMPLATE);
    if (name == null) {
      return List.of();
    }
    Template template;
    try {
      template = TemplateCatalog.named(name);
    } catch (TemplateException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    List<Entry> files = new ArrayList<>();
    for (String secret : template.secrets()) {
      String file = "secrets/" + secret;
      if (!template.shared().contains(file)) {
        String password = cipher.password(group.text(), Entries.text(service), secret);
        files.add(FileEntries.entry(file, ServiceFile.text(password + "\n", true)));
      }
    }
    return List.copyOf(files);
  }

  private static String text(Entry entry) {
    return Entries.write(List.of(entry));
  }
}
