package dev.koi.node.install;

import dev.koi.config.Configuration;
import dev.koi.config.DefinedSettings;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Parsed;
import dev.koi.core.name.GroupName;
import dev.koi.services.FolderScan;
import dev.koi.services.ServiceConf;
import dev.koi.services.ServiceMarker;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.ServiceExporter;
import dev.koi.services.definition.ServiceRenderer;
import dev.koi.services.template.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** This node's settings and services as a definition, for {@code koi export --local}. */
record LocalExport(Definition definition, List<String> warnings) {

  static LocalExport of(LocalNode node) throws IOException {
    List<Entry> entries = settings(node);
    List<String> warnings = new ArrayList<>();
    Configuration configuration = node.running().configuration();
    ServiceExporter exporter =
        new ServiceExporter(new ServiceRenderer(node.planner(configuration)), node.name());
    for (Map.Entry<GroupName, Path> group : node.folders(configuration).entrySet()) {
      List<Entry> services = new ArrayList<>();
      Path folder = group.getValue();
      for (FolderScan.Service service :
          Files.notExists(folder)
              ? List.<FolderScan.Service>of()
              : FolderScan.of(folder).services()) {
        try {
          services.add(exporter.export(group.getKey(), service));
          if (service.conf().applies() && ServiceMarker.read(service.path()) == null) {
            warnIfClosed(service.path().resolve(ServiceConf.FILE_NAME), warnings);
          }
        } catch (TemplateException | IOException e) {
          warnings.add(service.path() + " stays a local service: " + e.getMessage());
        }
      }
      entries.add(Entries.section("group", group.getKey().text(), services));
    }
    return new LocalExport(Definition.of(entries), warnings);
  }

  private static void warnIfClosed(Path conf, List<String> warnings) throws IOException {
    if (!Files.getPosixFilePermissions(conf).contains(PosixFilePermission.OTHERS_READ)) {
      warnings.add(
          conf
              + " is closed to others, but any API token can read the values that the export shows;"
              + " a name such as X_PASSWORD or X_TOKEN makes a value a secret");
    }
  }

  /** The keys that koi knows and that a definition may have, from koi.conf and the present copy. */
  private static List<Entry> settings(LocalNode node) throws IOException {
    List<Path> files = new ArrayList<>(node.files());
    if (Files.exists(DefinedSettings.file(node.files()))) {
      files.add(DefinedSettings.file(node.files()));
    }
    List<Entry> sections = new ArrayList<>();
    for (Path file : files) {
      Parsed parsed = InfoText.read(file);
      if (!parsed.mistakes().isEmpty()) {
        throw new IOException(parsed.mistakes().getFirst().toString());
      }
      for (Entry section : parsed.entries()) {
        String name = section.key();
        if (section.section()
            && (name.equals("group") || DefinedSettings.SECTIONS.contains(name))) {
          sections.add(
              Entries.section(
                  name,
                  name.equals("group") ? Entries.text(section) : "",
                  section.children().stream()
                      .filter(key -> DefinedSettings.isKnown(name, key))
                      .filter(key -> !DefinedSettings.staysLocal(name, key.key()))
                      .toList()));
        }
      }
    }
    return sections;
  }
}
