package dev.koi.cli.command;

import dev.koi.cli.change.ExportFiles;
import dev.koi.cli.change.Passphrase;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.request.Refused;
import dev.koi.cli.request.Reply;
import dev.koi.config.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code koi config decrypt}. */
@CommandLine.Command(name = "decrypt")
final class DecryptCommand implements Callable<Integer>, Documented {

  private final Options options;
  private final World world;

  @Parameters(index = "0", paramLabel = "EXPORT", description = "The encrypted export.")
  private Path export = Path.of("");

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A new file for the definition. It gets mode 0600.")
  private Path file = Path.of("");

  @Option(names = Passphrase.OPTION, paramLabel = "FILE", description = Passphrase.DESCRIPTION)
  private @Nullable Path passphraseFile;

  DecryptCommand(Options options, World world) {
    this.options = options;
    this.world = world;
  }

  @Override
  public Page page() {
    return new Page(
        Purpose.FILES,
        "Turns an encrypted export into a definition that you can edit. Its secrets are in plain"
            + " text there. It needs no cluster.",
        "koi config decrypt cluster.export cluster.conf");
  }

  @Override
  public Integer call() {
    Reply reply = new Reply("koi config decrypt", options, world);
    try {
      String text = ExportFiles.open(export, new Passphrase(passphraseFile, world));
      DurableFiles.create(file, text, DurableFiles.PRIVATE);
      return reply.done("wrote " + file + ", with the secrets in plain text");
    } catch (Refused e) {
      return reply.refused(e.refusal(), e.text());
    } catch (IOException e) {
      return reply.failed(Problems.of(e));
    }
  }
}
