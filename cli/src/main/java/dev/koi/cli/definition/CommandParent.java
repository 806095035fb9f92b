package dev.koi.cli.definition;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A word that only stands before other commands, such as {@code kv}. */
@CommandLine.Command
public final class CommandParent implements Callable<Integer>, Documented {

  private final Page page;
  private final List<String> exitCodes;

  @Spec private @Nullable CommandSpec spec;

  public CommandParent(Page page) {
    this(page, ExitCodes.LOCAL);
  }

  public CommandParent(Page page, List<String> exitCodes) {
    this.page = page;
    this.exitCodes = List.copyOf(exitCodes);
  }

  @Override
  public Page page() {
    return page;
  }

  @Override
  public List<String> exitCodes() {
    return exitCodes;
  }

  @Override
  public Integer call() {
    CommandLine line = Objects.requireNonNull(spec).commandLine();
    String next = String.join(" or ", line.getSubcommands().keySet());
    throw new ParameterException(line, "needs a word behind it: " + next);
  }
}
