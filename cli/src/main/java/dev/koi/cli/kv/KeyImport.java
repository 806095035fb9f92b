package dev.koi.cli.kv;

import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Asking;
import dev.koi.cli.request.Consent;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvTexts;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * {@code koi kv import}. Everything is read and checked before anything is written, since what is longer
 * than one part does not happen as a whole.
 */
final class KeyImport {

  private final World world;
  private final Invocation line;
  private final Asking asking;
  private final String name;

  KeyImport(World world, Invocation line, Asking asking) {
    this.world = world;
    this.line = line;
    this.asking = asking;
    String file = line.first();
    this.name = file == null || file.equals("-") ? "standard input" : file;
  }

  Response run() throws IOException {
    ExportFile export = read();
    if (export.reserved() > 0) {
      String left = export.reserved() + " of the keys lie below koi/, which koi itself writes: left out";
      world.err().println("koi kv import: " + left);
    }
    SortedMap<String, String> values = export.values();
    if (values.isEmpty()) {
      return Response.done(name + " says nothing; nothing is changed");
    }
    List<SortedMap<String, String>> parts = parts(values);
    String many = values.size() == 1 ? "1 key" : values.size() + " keys";
    Response refusal =
        Consent.refusal("import " + many + " over what is there?", line.options(), world);
    return refusal == null ? write(parts, many) : refusal;
  }

  private ExportFile read() throws IOException {
    String file = line.first();
    if (file == null || file.equals("-")) {
      return ExportFile.read(world.in().stream(), name);
    }
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new IOException(file + " is a directory, not a file");
    }
    try (InputStream in = Files.newInputStream(path)) {
      return ExportFile.read(in, name);
    }
  }

  private Response write(List<SortedMap<String, String>> parts, String many) {
    UUID client = UUID.randomUUID();
    long revision = 0;
    int written = 0;
    for (int i = 0; i < parts.size(); i++) {
      Response response = send(parts.get(i), client, i + 1);
      KvView view = response.kv();
      if (parts.size() == 1) {
        return response;
      }
      Refusal refusal = response.refusal();
      if (refusal != null) {
        String through = i == 0 ? "" : ", through " + parts.get(i - 1).lastKey();
        return Response.refused(
            refusal,
            "%s%nwritten: %d of %s%s; the rest is not%nnext: mend it and import all of it again"
                .formatted(response.message(), written, many, through));
      }
      revision = view == null || view.revision() == null ? revision : view.revision();
      written += parts.get(i).size();
    }
    String done = many + " are imported in " + parts.size() + " parts (revision " + revision + ")";
    return Response.written(done, KvView.written(revision));
  }

  /** A value that is too long for an import can only be alone in its part: it is set, as it once was. */
  private Response send(SortedMap<String, String> part, UUID client, long number) {
    String key = part.firstKey();
    String value = part.getOrDefault(key, "");
    return KvTexts.jsonBytes(key, value) > KvTexts.MOST_BYTES
        ? asking.sender().answer(Command.KV_SET, KvRequest.set(key, value).by(client, number))
        : asking.sender().answer(Command.KV_IMPORT, KvRequest.importing(part).by(client, number));
  }

  /** Each as long as can happen as a whole. */
  private static List<SortedMap<String, String>> parts(SortedMap<String, String> values) {
    List<SortedMap<String, String>> parts = new ArrayList<>();
    int left = 0;
    for (Map.Entry<String, String> each : values.entrySet()) {
      int bytes = KvTexts.jsonBytes(each.getKey(), each.getValue());
      left -= bytes;
      if (left < 0 || parts.isEmpty()) {
        parts.add(new TreeMap<>());
        left = KvTexts.MOST_BYTES - bytes;
      }
      parts.getLast().put(each.getKey(), each.getValue());
    }
    return parts;
  }
}
