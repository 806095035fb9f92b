package dev.koi.services;

import dev.koi.config.Closest;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.config.text.EditDistance;
import dev.koi.core.message.Action;
import dev.koi.core.service.ReplicaAction;
import dev.koi.core.service.ServiceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Finds files in a service's folder that koi ignores although they were meant for it. */
final class ServiceSlips {

  private final Path folder;
  private final boolean hasScripts;

  /** Without hidden files, backups and documents. */
  private final List<String> names;

  /** Lists the folder. It blocks. */
  ServiceSlips(Path folder, Map<Action, ScriptFile> scripts) throws IOException {
    this.folder = folder;
    this.hasScripts = !scripts.isEmpty();
    // Scripts run in a folder that may be entered but not listed.
    List<Path> entries = Files.isReadable(folder) ? FolderScan.list(folder) : List.of();
    this.names =
        entries.stream()
            .map(entry -> entry.getFileName().toString())
            .filter(name -> !FolderScan.isSetAside(name) && !name.equals("disabled"))
            .toList();
  }

  /** A file that is meant to be the service.conf, if the folder has none. */
  List<Mistake> misnamedConf() {
    if (names.contains(ServiceConf.FILE_NAME)) {
      return List.of();
    }
    return names.stream()
        .filter(name -> Closest.to(name, Stream.of(ServiceConf.FILE_NAME)).isPresent())
        .filter(name -> !hasScripts || ServiceConf.isForKoi(folder.resolve(name)))
        .map(name -> at(name, "ignored; did you mean " + ServiceConf.FILE_NAME + "?"))
        .toList();
  }

  /** Misspelt scripts, and a folder with files in which nothing runs. */
  List<Mistake> ofFolder(ServiceConf conf) {
    List<Mistake> slips = new ArrayList<>();
    List<String> words = new ArrayList<>();
    Stream.of(Action.values()).map(Action::word).forEach(words::add);
    if (conf.options().replication() != null) {
      Stream.of(ReplicaAction.values()).map(ReplicaAction::word).forEach(words::add);
    }
    for (String name : names) {
      Path file = folder.resolve(name);
      if (!words.contains(name) && conf.options().type() instanceof ServiceType.Scripts) {
        words.stream()
            .filter(word -> isMistyped(name, word) && !names.contains(word))
            .filter(_ -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst()
            .ifPresent(word -> slips.add(at(name, "never run; did you mean " + word + "?")));
      }
    }
    boolean idle = !hasScripts && !conf.applies() && !names.isEmpty();
    if (idle && slips.isEmpty() && conf.slips().isEmpty()) {
      String first =
          names.contains(ServiceConf.FILE_NAME) ? ServiceConf.FILE_NAME : names.getFirst();
      slips.add(
          at(
              first,
              "nothing runs in this service: it has neither an executable script nor a usable"
                  + " service.conf. If it is no service, move the folder elsewhere"));
    }
    return slips;
  }

  /** Another first letter makes another word, such as remote and demote. */
  private static boolean isMistyped(String name, String word) {
    String lower = name.toLowerCase(Locale.ROOT);
    boolean otherWord = !lower.equals(word) && lower.substring(1).equals(word.substring(1));
    return !otherWord && EditDistance.between(lower, word) <= 1;
  }

  private Mistake at(String name, String text) {
    return new Mistake(new Position(folder.resolve(name).toString(), 1, 1), text);
  }
}
