package dev.koi.services;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code .cluster} in a service's folder: the service belongs to the cluster definition.
 *
 * @param place {@code GROUP/SERVICE}, so that a copy of the folder under another name is a local
 *     service
 * @param spec a hash of what the definition says about it on this node
 * @param operation the token of the roll-out that last changed how it runs
 * @param adopted the revision that took it over as a local service; 0 if none did
 * @param perNode whether the definition gives some nodes values of their own
 * @param programs the programs that were found for parameters that the definition leaves out
 * @param files the {@link ServiceFile#hash} of each file that the definition wrote
 */
public record ServiceMarker(
    String place,
    String spec,
    long operation,
    long adopted,
    boolean perNode,
    Map<String, String> programs,
    Map<String, String> files) {

  public static final String FILE_NAME = ".cluster";

  public ServiceMarker {
    programs = Collections.unmodifiableMap(new TreeMap<>(programs));
    files = Collections.unmodifiableMap(new TreeMap<>(files));
  }

  /** Whether the service in this folder has one. */
  public static boolean isIn(Path service) {
    return Files.isRegularFile(service.resolve(FILE_NAME), LinkOption.NOFOLLOW_LINKS);
  }

  /** Null for a local service. What is damaged in it counts as not written. */
  public static @Nullable ServiceMarker read(Path service) {
    if (!isIn(service)) {
      return null;
    }
    List<Entry> entries = InfoText.read(service.resolve(FILE_NAME)).entries();
    String place = Objects.requireNonNullElse(Entries.find(entries, "place"), "");
    if (!place.endsWith("/" + service.getFileName().toString().replaceFirst("^\\d{1,2}-", ""))) {
      return null;
    }
    Map<String, String> files = section(entries, "files");
    files.keySet().removeIf(name -> !ServiceFile.isLegalName(name));
    return new ServiceMarker(
        place,
        Objects.requireNonNullElse(Entries.find(entries, "spec"), ""),
        number(entries, "operation"),
        number(entries, "adopted"),
        "true".equals(Entries.find(entries, "per_node")),
        section(entries, "programs"),
        files);
  }

  private static long number(List<Entry> entries, String key) {
    String text = Entries.find(entries, key);
    return text != null && text.matches("-?[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static Map<String, String> section(List<Entry> entries, String key) {
    Map<String, String> values = new TreeMap<>();
    Entries.inside(entries, key).forEach(entry -> values.put(entry.key(), Entries.text(entry)));
    return values;
  }

  /** The names of the files that were changed or deleted since they were written. */
  public List<String> editedIn(Path service) throws IOException {
    List<String> edited = new ArrayList<>();
    for (Map.Entry<String, String> file : files.entrySet()) {
      if (!ServiceFile.hashAt(service.resolve(file.getKey())).equals(file.getValue())) {
        edited.add(file.getKey());
      }
    }
    return edited;
  }

  /** Whether this file still has the content that was written, whatever its mode is. */
  public boolean hasContent(Path service, String name) throws IOException {
    return ServiceFile.contentOf(ServiceFile.hashAt(service.resolve(name)))
        .equals(ServiceFile.contentOf(files.getOrDefault(name, "-")));
  }

  /** The names of the definition's secret files. */
  public List<String> secretFiles() {
    return files.keySet().stream()
        .filter(name -> !name.equals(ServiceConf.FILE_NAME))
        .filter(name -> ServiceFile.isHashOfSecret(files.getOrDefault(name, "")))
        .toList();
  }

  public String text() {
    return "; This service belongs to the cluster definition. Change it with `koi apply`.\n"
        + Entries.write(
            List.of(
                Entries.value("place", place),
                Entries.value("spec", spec),
                Entries.value("operation", Long.toString(operation)),
                Entries.value("adopted", Long.toString(adopted)),
                Entries.value("per_node", Boolean.toString(perNode)),
                section("programs", programs),
                section("files", files)));
  }

  private static Entry section(String key, Map<String, String> values) {
    return Entries.section(
        key,
        "",
        values.entrySet().stream().map(e -> Entries.value(e.getKey(), e.getValue())).toList());
  }
}
