package dev.koi.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.koi.cli.render.Problems;
import dev.koi.config.HostName;
import dev.koi.config.file.PathOwners;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.DoctorReport;
import dev.koi.wire.api.EventsRequest;
import dev.koi.wire.api.JsonObjects;
import dev.koi.wire.api.MalformedRequest;
import dev.koi.wire.api.Program;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** The archive of {@code koi doctor --bundle}. Everything in it passes the {@link Redactor}. */
public final class SupportBundle {

  private static final int LOG_BYTES = 1 << 20;

  private final Redactor redactor = new Redactor();
  private final ShareableFiles files;
  private final Map<String, String> entries = new TreeMap<>();
  private final StringBuilder notes =
      new StringBuilder("Written by `koi doctor --bundle` of koi " + Program.VERSION + ".\n");

  public SupportBundle(List<Path> configuration) throws IOException {
    files = new ShareableFiles(configuration, redactor);
    entries.putAll(files.texts());
  }

  /** A secret that is in no file. */
  public void hide(@Nullable String secret) {
    redactor.add(secret);
  }

  public void addReport(DoctorReport report) {
    entries.put("doctor.json", report.json());
  }

  /** Nothing is asked of the key-value store. */
  public void addAnswers(Function<Request, Response> daemon) {
    Request events =
        Request.ofEvents(null, null, new EventsRequest(EventsRequest.MOST, 0, null), 0);
    List<Request> requests =
        List.of(
            Request.of(Command.STATUS),
            events,
            Request.of(Command.FAILURES),
            Request.of(Command.FAILOVERS));
    requests.forEach(
        r -> entries.put(r.command().word() + ".json", ApiJson.write(daemon.apply(r))));
  }

  /**
   * The end of the log file, in whole lines: a part of a secret would not be recognised.
   *
   * @param running the name of this machine's daemon, if it has told it
   */
  public void addLog(@Nullable String running) {
    try {
      String name = running == null ? files.value("node.name") : running;
      String written = files.value("node.logfile");
      Path file =
          written == null
              ? Path.of("/var/log/koi", (name == null ? HostName.read().text() : name) + ".log")
              : Path.of(written);
      long skipped = Math.max(0, Files.size(file) - LOG_BYTES);
      try (InputStream in =
          Files.newInputStream(PathOwners.of(file).withoutLinks(), LinkOption.NOFOLLOW_LINKS)) {
        in.skipNBytes(skipped);
        String tail = new String(in.readNBytes(LOG_BYTES), UTF_8);
        int from = skipped == 0 ? 0 : tail.indexOf('\n') + 1;
        entries.put("koinode.log", tail.substring(from, tail.lastIndexOf('\n') + 1));
      }
    } catch (IOException e) {
      notes.append("The log is not included: ").append(Problems.of(e)).append('\n');
    }
  }

  /** Replaces no file. */
  public void write(Path file) throws IOException {
    entries.put("README.txt", notes.toString());
    Map<String, byte[]> clean = new TreeMap<>();
    for (Map.Entry<String, String> entry : entries.entrySet()) {
      clean.put(entry.getKey(), redacted(entry.getKey(), entry.getValue()));
    }
    var mode = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    OutputStream out =
        Channels.newOutputStream(Files.newByteChannel(file, Set.of(CREATE_NEW, WRITE), mode));
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (Map.Entry<String, byte[]> entry : clean.entrySet()) {
        zip.putNextEntry(new ZipEntry("koi-support/" + entry.getKey()));
        zip.write(entry.getValue());
      }
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  private byte[] redacted(String name, String text) throws IOException {
    try {
      return name.endsWith(".json")
          ? JsonObjects.write(redactor.object(JsonObjects.read(text)))
          : redactor.text(text).getBytes(UTF_8);
    } catch (MalformedRequest e) {
      throw new IOException(name + ": " + e.getMessage(), e);
    }
  }
}
