package dev.koi.services.definition;

import dev.koi.config.Closest;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.core.name.NodeName;
import dev.koi.core.service.Probing;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceFile;
import dev.koi.services.ServiceKey;
import dev.koi.services.ServiceKeys;
import dev.koi.services.template.Parameter;
import dev.koi.services.template.Template;
import dev.koi.services.template.TemplateCatalog;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the sections {@code service NAME}, and checks what does not depend on a machine. */
final class ServiceParser {

  private static final String FROM = "from";

  private final List<Mistake> mistakes;

  ServiceParser(List<Mistake> mistakes) {
    this.mistakes = mistakes;
  }

  /** The service with its files inline; empty if its words cannot be told apart. */
  Optional<Entry> parse(Entry service) {
    if (!service.section() || !ServiceDefinition.isLegalName(Entries.text(service))) {
      error(
          service.at(),
          "expected service NAME { ... }, with a letter followed by letters, digits, '-' or '_'");
      return Optional.empty();
    }
    int before = mistakes.size();
    SyntaxChecks.strayWords(service.children(), mistakes);
    if (mistakes.size() > before) {
      return Optional.empty();
    }
    List<Entry> children = inline(service.children(), true);
    if (mistakes.size() == before) {
      List<String> nodes =
          children.stream().filter(DefinitionTree::isNodeValues).map(Entries::text).toList();
      List<Entry> common = children.stream().filter(e -> !DefinitionTree.isNodeValues(e)).toList();
      check(service, common, nodes.isEmpty());
      nodes.forEach(
          node -> check(service, DefinitionTree.onNode(children, new NodeName(node)), true));
    }
    if (mistakes.size() == before) {
      checkShared(children);
    }
    return Optional.of(Entries.with(service, children));
  }

  private List<Entry> inline(List<Entry> entries, boolean topLevel) {
    List<Entry> fromFolder = new ArrayList<>();
    List<Entry> written = new ArrayList<>();
    for (Entry entry : entries) {
      try {
        if (entry.key().equals(FROM)) {
          fromFolder.addAll(folder(entry));
        } else if (DefinitionTree.isFile(Entries.with(entry, List.of()))) {
          written.add(file(entry));
        } else if (entry.key().equals(DefinitionTree.NODE)) {
          written.add(nodeValues(entry, topLevel));
        } else {
          written.add(entry);
        }
      } catch (AccessDeniedException e) {
        error(entry.at(), "cannot read " + e.getFile() + ": permission denied");
      } catch (IOException | IllegalArgumentException e) {
        error(entry.at(), String.valueOf(e.getMessage()));
      }
    }
    if (fromFolder.isEmpty()) {
      return written;
    }
    SyntaxChecks.repeats(written, "", true, mistakes); // of which the merge keeps only the last
    return DefinitionTree.override(fromFolder, written);
  }

  private static List<Entry> folder(Entry from) throws IOException {
    Path folder = source(from, Entries.text(from));
    if (!Files.isDirectory(folder)) {
      throw new IOException("from: " + folder + " is not a folder");
    }
    // As a file of the service, the definition would show its secrets.
    Path own = Path.of(from.at().file()).toAbsolutePath().normalize();
    Path absolute = folder.toAbsolutePath().normalize();
    List<Entry> entries = new ArrayList<>(FolderEntries.keys(folder));
    FolderEntries.files(folder, name -> absolute.resolve(name).equals(own))
        .forEach(file -> entries.add(Entries.at(file, from.at())));
    return entries;
  }

  private Entry nodeValues(Entry entry, boolean topLevel) {
    if (!topLevel || !entry.section() || !NodeName.isLegal(Entries.text(entry))) {
      throw new IllegalArgumentException("expected node NAME { ... } directly inside the service");
    }
    for (Entry key : entry.children()) {
      if (List.of(DefinitionTree.TEMPLATE, DefinitionTree.PRIORITY).contains(key.key())) {
        error(key.at(), key.key() + " is the same on all nodes");
      }
    }
    return Entries.with(entry, inline(entry.children(), false));
  }

  private static Path source(Entry entry, String name) {
    return Path.of(entry.at().file()).resolveSibling(name);
  }

  private static Entry file(Entry entry) throws IOException {
    String name = Entries.text(entry);
    boolean link = entry.key().equals(DefinitionTree.LINK);
    List<String> sources =
        link ? List.of(FileEntries.TO) : List.of(FROM, FileEntries.TEXT, FileEntries.BASE64);
    List<Entry> given = new ArrayList<>(entry.children());
    if (entry.key().equals(DefinitionTree.SECRET)) {
      given.removeIf(key -> key.key().equals(FileEntries.EXECUTABLE));
      String executable = Entries.find(entry.children(), FileEntries.EXECUTABLE);
      if (executable != null && !List.of("true", "false").contains(executable)) {
        throw new IllegalArgumentException("secret " + name + ": executable is true or false");
      }
    }
    if (given.size() > 1
        || given.stream().anyMatch(key -> key.section() || !sources.contains(key.key()))) {
      throw new IllegalArgumentException(
          "%s %s: expected one of %s".formatted(entry.key(), name, String.join(", ", sources)));
    }
    if (!given.isEmpty() && Secrets.isReference(given.getFirst())) {
      if (!entry.key().equals(DefinitionTree.SECRET) || given.getFirst().key().equals(FROM)) {
        throw new IllegalArgumentException(
            "%s %s: it refers to a secret, which only `text` or `base64` in `secret %2$s` can do"
                .formatted(entry.key(), name));
      }
      FileEntries.file(Entries.with(entry, List.of()));
      return entry;
    }
    ServiceFile file = FileEntries.file(entry);
    if (!link && (given.isEmpty() || given.getFirst().key().equals(FROM))) {
      Path path = source(entry, given.isEmpty() ? name : Entries.text(given.getFirst()));
      ServiceFile found = ServiceFile.read(path);
      if (found == null) {
        throw new IOException("%s %s: %s does not exist".formatted(entry.key(), name, path));
      }
      file = new ServiceFile(file.type(), found.content(), file.secret());
    }
    if (file.content().size() > ServiceFile.MAX_BYTES) {
      throw new IOException(
          "%s has %d bytes, and the limit for one file is %d"
              .formatted(name, file.content().size(), ServiceFile.MAX_BYTES));
    }
    return Entries.with(entry, FileEntries.entry(name, file).children());
  }

  /** {@code complete}: some node gets exactly these entries. */
  private void check(Entry service, List<Entry> entries, boolean complete) {
    List<Entry> keys = new ArrayList<>();
    SortedSet<String> files = new TreeSet<>();
    Entry template = null;
    for (Entry entry : entries) {
      if (DefinitionTree.isFile(entry)) {
        files.add(Entries.text(entry));
      } else if (entry.key().equals(DefinitionTree.TEMPLATE)) {
        template = entry;
      } else if (!entry.key().equals(DefinitionTree.PRIORITY)) {
        keys.add(entry);
      } else if (!Entries.text(entry).matches("[0-9]{1,2}")) {
        error(entry.valueAt(), "priority: expected a number from 0 to 99");
      }
    }
    // Their values are checked with the services that they name.
    keys.removeIf(key -> DependencyLinks.KEYS.contains(key.key()));
    for (String file : files) {
      if (!files.subSet(file + "/", file + "0").isEmpty()) {
        error(service.at(), file + " would be both a file and a folder");
      }
    }
    checkLinks(Entries.all(entries, DefinitionTree.LINK));
    checkProbe(keys, template, files, complete);
    Entry misspelt =
        keys.stream().filter(ServiceParser::resemblesTemplate).findFirst().orElse(null);
    if (template != null) {
      checkTemplate(template, keys, files, complete);
    } else if (misspelt != null) {
      error(misspelt.at(), "unknown key '" + misspelt.key() + "'; did you mean template?");
    } else if (!keys.isEmpty() && complete) {
      ServiceConf conf = ServiceConf.of(keys).checkedAgainst(name -> files.contains(name));
      // A reference says nothing of the value that it stands for.
      Stream.concat(conf.errors().stream(), conf.slips().stream())
          .filter(mistake -> !Secrets.REFERENCE.matcher(mistake.text()).find())
          .forEach(mistakes::add);
    } else if (files.isEmpty() && complete) {
      error(service.at(), "it would run nothing: give it a template, a type or scripts");
    }
  }

  /** A template's other keys are checked on the nodes, which cannot name the line. */
  private void checkProbe(
      List<Entry> keys, @Nullable Entry template, Set<String> files, boolean complete) {
    List<Entry> own =
        keys.stream().filter(key -> ServiceKeys.has(key.key(), ServiceKey.Trait.PROBING)).toList();
    if (own.isEmpty() || !complete) {
      return;
    }
    if (template != null) {
      ServiceConf conf = ServiceConf.of(own);
      Stream.concat(conf.errors().stream(), conf.slips().stream())
          .filter(mistake -> !Secrets.REFERENCE.matcher(mistake.text()).find())
          .forEach(mistakes::add);
    }
    boolean hasProbe =
        Entries.find(own, "probe") != null
            || files.contains(Probing.SCRIPT)
            || (template != null && hasProbe(Entries.text(template)));
    for (Entry interval : hasProbe ? List.<Entry>of() : Entries.all(own, "probe_interval")) {
      if (!ServiceKeys.OFF.equals(interval.value())) {
        error(
            interval.at(),
            "probe_interval: the service has no probe; add one such as probe \"tcp 8080\"");
      }
    }
  }

  private static boolean hasProbe(String template) {
    try {
      return TemplateCatalog.named(template).fileNames().contains(Probing.SCRIPT);
    } catch (TemplateException _) {
      return true; // the unknown name is an error of its own
    }
  }

  private void checkLinks(List<Entry> links) {
    Map<Path, Path> targets = new HashMap<>();
    for (Entry link : links) {
      Path name = Path.of(Entries.text(link));
      targets.put(
          name, name.resolveSibling(String.valueOf(Entries.find(link.children(), FileEntries.TO))));
    }
    for (Entry link : links) {
      Path name = Path.of(Entries.text(link));
      Path reached = targets.get(name);
      for (int i = 0; i < links.size() && reached != null && !reached.startsWith(name); i++) {
        reached = targets.get(reached);
      }
      if (reached != null && reached.startsWith(name)) {
        error(link.at(), "link " + name + " leads back to itself");
      }
    }
  }

  private static boolean resemblesTemplate(Entry key) {
    return !ServiceConf.keys().contains(key.key())
        && Closest.to(key.key(), Stream.of(DefinitionTree.TEMPLATE)).isPresent();
  }

  private void checkTemplate(Entry named, List<Entry> keys, Set<String> files, boolean complete) {
    Template template;
    try {
      template = TemplateCatalog.named(Entries.text(named));
    } catch (TemplateException e) {
      error(named.valueAt(), String.valueOf(e.getMessage()));
      return;
    }
    List<String> known = new ArrayList<>(ServiceConf.keys());
    template.parameters().forEach(parameter -> known.add(parameter.name()));
    for (Entry key : keys) {
      if (!known.contains(key.key()) && template.otherParameters() == null) {
        String hint =
            Closest.to(key.key(), known.stream()).map(k -> "did you mean " + k + "? ").orElse("");
        error(
            key.at(),
            "%s has no parameter '%s'; %s`koi service templates %1$s` lists them"
                .formatted(template.name(), key.key(), hint));
      }
    }
    for (Parameter parameter : template.parameters()) {
      if (complete && parameter.required() && Entries.find(keys, parameter.name()) == null) {
        error(
            named.at(),
            "%s needs the key %s: %s"
                .formatted(template.name(), parameter.name(), parameter.help()));
      }
    }
    template.fileNames().stream()
        .filter(name -> Template.isTaken(name, files) && !template.yielding().contains(name))
        .forEach(name -> error(named.at(), name + " is a file of the template " + template.name()));
    if (!template.secrets().isEmpty() && files.contains("secrets")) {
      error(named.at(), "secrets is a folder of the template " + template.name());
    }
  }

  /** Nodes that differ in these could not replicate from each other. */
  private void checkShared(List<Entry> children) {
    String template = Entries.find(children, DefinitionTree.TEMPLATE);
    List<Entry> own =
        children.stream()
            .filter(DefinitionTree::isNodeValues)
            .flatMap(node -> node.children().stream())
            .toList();
    if (template == null || own.isEmpty()) {
      return;
    }
    try {
      List<String> shared = TemplateCatalog.named(template).shared();
      for (Entry entry : own) {
        String name = DefinitionTree.isFile(entry) ? Entries.text(entry) : entry.key();
        if (shared.contains(name)) {
          error(entry.at(), name + " is the same on all nodes, which replicate with it");
        }
      }
    } catch (TemplateException e) {
      throw new IllegalStateException("the template was checked before", e);
    }
  }

  private void error(Position at, String text) {
    mistakes.add(new Mistake(at, text));
  }
}
