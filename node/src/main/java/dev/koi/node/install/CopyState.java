package dev.koi.node.install;

import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Parsed;
import dev.koi.core.name.GroupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The file {@code state} in the folder of the node's copy.
 *
 * @param revision the highest that this node has begun to install
 * @param folders where it has installed the services of each group, so that it finds those of a
 *     group that the settings no longer have
 */
record CopyState(long revision, SortedMap<GroupName, Path> folders) {

  static final String FILE_NAME = "state";

  static CopyState read(Path copyFolder) throws IOException {
    Path file = copyFolder.resolve(FILE_NAME);
    SortedMap<GroupName, Path> folders = new TreeMap<>();
    if (!Files.exists(file)) {
      return new CopyState(0, folders);
    }
    Parsed parsed = InfoText.read(file);
    try {
      for (Entry entry : Entries.inside(parsed.entries(), "folders")) {
        folders.put(new GroupName(entry.key()), Path.of(Entries.text(entry)));
      }
      String revision = String.valueOf(Entries.find(parsed.entries(), "revision"));
      return new CopyState(Long.parseLong(revision), folders);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is damaged; delete it, and koi writes it again", e);
    }
  }

  String text() {
    List<Entry> places = new ArrayList<>();
    folders.forEach((group, folder) -> places.add(Entries.value(group.text(), folder.toString())));
    return "; Written by koinode.\n"
        + Entries.write(
            List.of(
                Entries.value("revision", Long.toString(revision)),
                Entries.section("folders", "", places)));
  }
}
