package dev.koi.cli.command;

import dev.koi.cli.definition.CommandParent;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.render.TokensText;
import dev.koi.cli.request.Reply;
import dev.koi.cli.request.TokenRegistry;
import dev.koi.config.Durations;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.TokenRole;
import dev.koi.wire.api.TokensView;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that manage the tokens of the HTTP API. */
final class TokenCommands {

  private TokenCommands() {}

  /** {@code koi token} and the commands below it. */
  static CommandLine tokens(Options options, World world) {
    Page page =
        new Page(
            Purpose.FILES,
            "Manages the tokens of the HTTP API and the dashboard.",
            "koi token create --role operator");
    return new CommandLine(new CommandParent(page))
        .addSubcommand(new Create(options, world))
        .addSubcommand(new ListAll(options, world))
        .addSubcommand(new Revoke(options, world));
  }

  /** Prints the failures of a token command. */
  abstract static class TokenCommand implements Callable<Integer>, Documented {
    final Options options;
    final World world;
    @Spec private @Nullable CommandSpec spec;

    TokenCommand(Options options, World world) {
      this.options = options;
      this.world = world;
    }

    abstract int run(Reply reply) throws IOException;

    @Override
    public final Integer call() {
      CommandSpec command = Objects.requireNonNull(spec);
      Reply reply = new Reply(command.qualifiedName(), options, world);
      try {
        return run(reply);
      } catch (IllegalArgumentException e) {
        throw new ParameterException(command.commandLine(), String.valueOf(e.getMessage()), e);
      } catch (TokenRegistry.Refused e) {
        int _ = reply.failed(String.valueOf(e.getMessage()));
        return e.response.code();
      } catch (IOException e) {
        return reply.failed(Problems.of(e));
      }
    }

    boolean wantsJson() {
      return options.format == Options.Format.JSON;
    }

    @Override
    public boolean asksDaemon() {
      return true;
    }
  }

  /** {@code koi token create}. */
  @CommandLine.Command(name = "create")
  static final class Create extends TokenCommand {
    private static final Duration LONGEST = Duration.ofDays(3650);
    private static final SecureRandom RANDOM = new SecureRandom();

    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = "viewer (default), operator or admin.")
    private String role = "viewer";

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description =
            "Who or what it is for; orders are logged under it (default: the role and a number).")
    private @Nullable String name;

    @Option(
        names = {"--expires", "--ttl"},
        paramLabel = "TIME",
        description = "How long it is valid, such as 12h or 365d (default: 90d).")
    private String expires = "90d";

    Create(Options options, World world) {
      super(options, world);
    }

    @Override
    int run(Reply reply) throws IOException {
      TokenRole granted =
          Arrays.stream(TokenRole.values())
              .filter(each -> each.word().equals(role))
              .findFirst()
              .orElseThrow(
                  () -> new IllegalArgumentException("--role is viewer, operator or admin"));
      String called = name == null ? granted.word() + "-" + randomHex(3) : name;
      String token = "koi_" + called + "_" + randomHex(32);
      Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
      ApiToken stored =
          new ApiToken(called, granted, now, now.plus(lifetime()), ApiToken.hash(token));
      TokenRegistry registry = new TokenRegistry(options, world);
      if (!registry.add(stored)) {
        return reply.failed(
            "A token named %s exists. Choose another --name, or run `koi token revoke %s`."
                .formatted(called, called));
      }
      if (wantsJson()) {
        world.out().println(ApiJson.write(TokensView.of(token, List.of(stored))));
        return ExitCode.DONE;
      }
      world.out().println(token);
      String where =
          registry.file() == null
              ? "every node"
              : "this node; copy " + registry.file() + " to the others";
      world
          .err()
          .printf(
              "Created the %s token %s. It is not shown again. It is valid until %s on %s.%n",
              granted.word(), called, stored.expires().truncatedTo(ChronoUnit.SECONDS), where);
      return ExitCode.DONE;
    }

    private Duration lifetime() {
      Optional<Duration> parsed =
          expires.matches("[0-9]{1,5}d")
              ? Optional.of(Duration.ofDays(Long.parseLong(expires.replace("d", ""))))
              : Durations.parse(expires).filter(_ -> !expires.matches("[0-9]+"));
      return parsed
          .filter(time -> time.isPositive() && time.compareTo(LONGEST) <= 0)
          .orElseThrow(() ->
              new IllegalArgumentException(
                  "--expires is a time such as 12h or 90d, at most 3650d"));
    }

    private static String randomHex(int bytes) {
      byte[] random = new byte[bytes];
      RANDOM.nextBytes(random);
      return HexFormat.of().formatHex(random);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.FILES,
          "Creates a token and prints it once. Only its hash is stored. A viewer reads; an operator"
              + " also moves, drains, starts, stops and writes keys; an admin also changes members"
              + " and overrides safety checks.",
          "koi token create --role operator --name deploy --expires 30d");
    }
  }

  /** {@code koi token list}. */
  @CommandLine.Command(name = "list")
  static final class ListAll extends TokenCommand {

    ListAll(Options options, World world) {
      super(options, world);
    }

    @Override
    int run(Reply reply) throws IOException {
      List<ApiToken> tokens = new TokenRegistry(options, world).list();
      if (wantsJson()) {
        world.out().println(ApiJson.write(TokensView.of(null, tokens)));
      } else {
        world.out().print(TokensText.render(tokens, Instant.now()));
      }
      return ExitCode.DONE;
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.FILES, "Lists the tokens with their roles and expiry.", "koi token list");
    }
  }

  /** {@code koi token revoke}. */
  @CommandLine.Command(name = "revoke")
  static final class Revoke extends TokenCommand {
    @Parameters(paramLabel = "NAME", description = "The token's name.")
    private String name = "";

    Revoke(Options options, World world) {
      super(options, world);
    }

    @Override
    int run(Reply reply) throws IOException {
      ApiToken.checkName(name);
      TokenRegistry registry = new TokenRegistry(options, world);
      if (!registry.remove(name)) {
        return reply.failed(
            "There is no token named " + name + ". `koi token list` shows the names.");
      }
      String others = registry.file() == null ? "" : " on this node. Repeat this on the others";
      return reply.done("Revoked the token " + name + others + ".");
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.FILES,
          "Revokes a token. It is refused from the next request on.",
          "koi token revoke deploy");
    }
  }
}
