package dev.koi.cli.command;

import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.Steps;
import dev.koi.config.file.DurableFiles;
import dev.koi.core.name.GroupName;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.backup.Backup;
import dev.koi.wire.store.Image;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/** {@code koi backup}. */
@CommandLine.Command(name = "backup")
final class BackupCommand implements Callable<Integer>, Documented {

  /** How long it goes on without getting any further. */
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(50);
  private static final int PROGRESS_BYTES = 2 << 20;
  private static final Set<Refusal> TEMPORARY =
      Set.of(Refusal.NO_LEADER, Refusal.NO_QUORUM, Refusal.NOT_IN_TIME, Refusal.OVERLOADED);

  private final Options options;
  private final World world;
  private final Steps steps;

  @Parameters(
      paramLabel = "FILE",
      description = "Where to write it. Only an earlier backup is replaced.")
  private Path file = Path.of("");

  BackupCommand(Options options, World world) {
    this.options = options;
    this.world = world;
    this.steps = new Steps(options, world);
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.STORE,
        "Writes the whole replicated state to a file. It has the keys, groups, epochs and orders as"
            + " of one moment, and a checksum. It does not have koi.conf, the cluster key, or the"
            + " services' data.",
        "koi backup /var/backups/koi.backup");
  }

  @Override
  public Integer call() {
    Reply reply = new Reply("koi backup", options, world);
    try {
      if (Files.exists(file) && !isReplaceable()) {
        return reply.failed(file + " exists and is not a backup of koi; choose another name");
      }
      byte[] bytes = fetch();
      String content = describe(Backup.decode(bytes));
      DurableFiles.write(file, bytes, DurableFiles.PRIVATE);
      return reply.done("wrote " + file + " (" + bytes.length + " bytes): " + content);
    } catch (Backup.Unusable e) {
      return reply.failed(
          "the leader's backup cannot be checked, so nothing was written: " + e.getMessage());
    } catch (IOException e) {
      return reply.failed(Problems.of(e));
    } catch (Steps.Failed e) {
      return e.report(reply);
    }
  }

  private boolean isReplaceable() throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] start = in.readNBytes(Long.BYTES);
      return start.length == 0 || Backup.hasMagic(start);
    }
  }

  /** What it holds, which also checks that all of it can be read. */
  static String describe(Backup backup) throws Backup.Unusable {
    Image image = backup.image();
    long keys = image.store().items().keySet().stream().filter(key -> !key.isOurs()).count();
    Set<GroupName> groups = new HashSet<>(image.agreed().groups().keySet());
    groups.addAll(image.agreed().spec().groups().keySet());
    groups.removeIf(name -> !image.agreed().spec().isDeclared(name));
    return "%s and %s of cluster %d, taken %s at revision %d"
        .formatted(
            count(keys, "key"),
            count(groups.size(), "group"),
            backup.clusterId(),
            backup.created().truncatedTo(ChronoUnit.SECONDS),
            backup.index());
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private byte[] fetch() throws Steps.Failed {
    String id = newId();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    long advanced = System.nanoTime();
    while (true) {
      Response response =
          steps.ask(Request.of(Command.BACKUP_READ).with(id + " " + bytes.size(), Duration.ZERO));
      Refusal refusal = response.refusal();
      boolean patient = System.nanoTime() - advanced < PATIENCE.toNanos();
      if (refusal == Refusal.SUPERSEDED) {
        steps.progress(response.message() + "; starting over");
        id = newId();
        bytes.reset();
        continue;
      }
      String piece =
          refusal != null && TEMPORARY.contains(refusal) && patient ? "" : Steps.message(response);
      if (piece.isEmpty()) {
        if (!patient) {
          throw new Steps.Failed(
              Refusal.NO_QUORUM, "the leader did not get a quorum in time; see `koi status`");
        }
        Steps.pause(POLL);
        continue;
      }
      String[] words = piece.split(" ", 2);
      int before = bytes.size();
      bytes.writeBytes(Base64.getDecoder().decode(words[1]));
      if (bytes.size() == Integer.parseInt(words[0])) {
        // Lets the leader free its copy; if this is lost, it does so a little later.
        steps.ask(Request.of(Command.BACKUP_READ).with(id + " " + bytes.size(), Duration.ZERO));
        return bytes.toByteArray();
      }
      if (bytes.size() / PROGRESS_BYTES > before / PROGRESS_BYTES) {
        steps.progress("received " + 100L * bytes.size() / Integer.parseInt(words[0]) + " %");
      }
      advanced = System.nanoTime();
    }
  }

  private static String newId() {
    return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
  }
}
