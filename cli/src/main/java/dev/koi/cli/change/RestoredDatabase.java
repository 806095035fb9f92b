package dev.koi.cli.change;

import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.request.Refused;
import dev.koi.core.name.GroupName;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.Operation;
import dev.koi.services.definition.DatabaseState;
import dev.koi.wire.api.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Ends a database's wait for its restore, once {@code koi replica restore} has succeeded. */
public final class RestoredDatabase {

  private static final String BY_HAND =
      "the database still waits; when the restore has ended, run `koi database begin`";

  private RestoredDatabase() {}

  /** It prints only what is left to the user, since the restore has given the command's answer. */
  public static void release(String command, Options options, World world) {
    if (options.has(RolloutFlags.DRY_RUN)) {
      return;
    }
    DefinitionClient client = new DefinitionClient(world, options);
    try {
      DefinitionLog log = client.log();
      Operation operation = log.rollout() == null ? null : log.rollout().operation();
      GroupName group = operation == null ? null : operation.group();
      if (group == null
          || DatabaseState.restored(client.hidden(log.currentRevision()), group).isEmpty()) {
        return;
      }
      if (options.noWait || !begins(command, group, options, world)) {
        world.err().println("warning: " + BY_HAND);
      }
    } catch (Refused e) {
      world
          .err()
          .println("warning: cannot tell whether the database waits for this restore: " + e.text());
    } catch (IOException e) {
      world.err().println("warning: cannot read the definition: " + e.getMessage());
    }
  }

  /**
   * The roll-out ends only when the standbys are copied, and applications need not wait for that.
   */
  private static boolean begins(String command, GroupName group, Options options, World world) {
    options.noWait = true;
    options.yes = true;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    int code =
        DefinitionChange.run(
            command,
            options,
            world.into(new PrintStream(output, true, StandardCharsets.UTF_8)),
            change -> change.edit(now -> DatabaseState.restored(now, group).orElse(now)));
    if (code != ExitCode.DONE) {
      world.err().print(output.toString(StandardCharsets.UTF_8));
    }
    return code == ExitCode.DONE;
  }
}
