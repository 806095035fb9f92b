package dev.koi.cli.command;

import dev.koi.cli.change.DefinitionChange;
import dev.koi.cli.change.DefinitionClient;
import dev.koi.cli.change.RolloutFlags;
import dev.koi.cli.definition.Documented;
import dev.koi.cli.definition.OptionDefinition;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.Page;
import dev.koi.cli.definition.Purpose;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Refused;
import dev.koi.cli.request.Reply;
import dev.koi.core.service.ConnectionString;
import dev.koi.core.service.DatabaseDriver;
import dev.koi.core.service.DatabaseLogin;
import dev.koi.services.definition.DatabaseState;
import dev.koi.services.definition.DeclaredDatabases;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.UsableAnswer;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code koi database}: the database that a service declares, and its owner. */
final class DatabaseCommands {

  private DatabaseCommands() {}

  /** What the commands share. */
  abstract static class Base implements Callable<Integer>, Documented {
    final Options options;
    final World world;

    @Parameters(
        arity = "0..1",
        paramLabel = "SERVICE",
        description = "The service of the database, or its pooler. Default: the only database.")
    @Nullable String service;

    Base(Options options, World world) {
      this.options = options;
      this.world = world;
    }

    @Override
    public boolean asksDaemon() {
      return true;
    }
  }

  /** A command that makes a new revision of the definition. */
  abstract static class Change extends Base {
    private final String name;

    Change(String name, Options options, World world) {
      super(options, world);
      this.name = name;
    }

    abstract int run(DefinitionChange change) throws Refused;

    @Override
    public Integer call() {
      return DefinitionChange.run("database " + name, options, world, this::run);
    }

    @Override
    public List<OptionDefinition> sharedOptions() {
      return RolloutFlags.OWN;
    }

    @Override
    public boolean asksQuestions() {
      return true;
    }
  }

  /** {@code koi database url}. */
  @CommandLine.Command(name = "url")
  static final class Url extends Base {

    @Option(
        names = "--driver",
        paramLabel = "NAME",
        description =
            "libpq, lib/pq, jdbc, mariadb, or plain for a URL without time-outs. Default: libpq, or"
                + " mariadb for MariaDB.")
    private @Nullable String driver;

    @Option(
        names = "--authority",
        paramLabel = "FILE",
        description =
            "Where the client has the output of 'koi tls authority'. Default: koi-ca.crt.")
    private String authority = "koi-ca.crt";

    Url(Options options, World world) {
      super(options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.DEFINITION,
          "Prints its connection string. That has the owner's password, so the command needs the"
              + " cluster's key. It leads to the database itself, unless you name its pooler.",
          "koi database url",
          "koi database url pgbouncer --driver jdbc");
    }

    @Override
    public boolean waits() {
      return false;
    }

    @Override
    public Integer call() {
      Reply reply = new Reply("koi database url", options, world);
      try {
        DefinitionClient client = new DefinitionClient(world, options);
        DatabaseLogin login =
            DeclaredDatabases.of(client.open(client.log().currentRevision()))
                .login(service, driver == null ? null : chosenDriver(driver));
        UsableAnswer answer = client.reach(login.place());
        boolean issued = login.tls() == DatabaseLogin.Tls.ISSUED;
        if (issued && answer.authority() == null) {
          world
              .err()
              .println(
                  "warning: this string does not verify the server, because not every node has a"
                      + " certificate of koi yet");
        }
        boolean verifies = issued && answer.authority() != null;
        return reply.done(ConnectionString.of(login, answer.nodes(), verifies ? authority : null));
      } catch (Refused e) {
        return reply.refused(e.refusal(), e.text());
      } catch (IllegalArgumentException e) {
        return reply.failed(String.valueOf(e.getMessage()));
      }
    }

    private static DatabaseDriver chosenDriver(String word) throws Refused {
      try {
        return DatabaseDriver.parse(word);
      } catch (IllegalArgumentException e) {
        throw new Refused(Refusal.MALFORMED, "--driver: " + e.getMessage());
      }
    }
  }

  /** {@code koi database rotate-password}. */
  @CommandLine.Command(name = "rotate-password")
  static final class Rotate extends Change {

    Rotate(Options options, World world) {
      super("rotate-password", options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.DEFINITION,
          "Replaces the generated password of its owner. The services that use the database are"
              + " restarted. Other clients need the new output of 'koi database url'.",
          "koi database rotate-password");
    }

    @Override
    int run(DefinitionChange change) throws Refused {
      return change.edit(current -> DatabaseState.withNewPassword(current, service));
    }
  }

  /** {@code koi database begin}. */
  @CommandLine.Command(name = "begin")
  static final class Begin extends Change {

    Begin(Options options, World world) {
      super("begin", options, world);
    }

    @Override
    public Page page() {
      return new Page(
          Purpose.DEFINITION,
          "Uses it as it is, instead of waiting for a restore. It may be empty, or have what you"
              + " have loaded. koi then creates what is declared, and starts the services that need"
              + " it.",
          "koi database begin");
    }

    @Override
    int run(DefinitionChange change) throws Refused {
      return change.beginDatabase(service);
    }
  }
}
