package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Setting;
import dev.koi.cli.keepalived.UserCommand.Account;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Translates the notify scripts of a sync group and of instances into one service. */
final class Notifications {

  private static final List<String> STATES = List.of("MASTER", "BACKUP", "FAULT", "STOP");

  /** The wrapper learns of a promotion from its next status. */
  private static final long POLL_MILLIS = 500;

  private final Function<Statement, Account> usualAccount;
  private final Findings findings;
  private final StringBuilder commands = new StringBuilder();
  private boolean secret;

  Notifications(Function<Statement, Account> usualAccount, Findings findings) {
    this.usualAccount = usualAccount;
    this.findings = findings;
  }

  /** Adds those of a block. {@code kind} and {@code priority} are arguments of {@code notify}. */
  void add(Statement block, String kind, int priority) throws ImportException {
    for (String state : STATES) {
      UserCommand command = command(block, "notify_" + state.toLowerCase(Locale.ROOT));
      if (command != null) {
        commands.append(Wrapper.call("on", command.arguments(List.of(state), List.of())));
      }
    }
    UserCommand command = command(block, "notify");
    if (command != null) {
      for (String state : STATES) {
        List<String> facts = List.of(kind, block.word(1), state, Integer.toString(priority));
        commands.append(Wrapper.call("on", command.arguments(List.of(state), facts)));
      }
    }
  }

  private @Nullable UserCommand command(Statement block, String keyword) throws ImportException {
    UserCommand command = null;
    for (Statement statement : block.all(keyword)) {
      List<String> further = UserCommand.furtherWords(statement);
      Account account = further.isEmpty() ? usualAccount.apply(block) : Account.of(further);
      if (command != null) {
        findings.notTranslated(statement, "keepalived runs only the first one too");
      } else if (!account.isPossible()) {
        findings.notTranslated(
            statement,
            "keepalived skips it too, because the words after the script are no user and group;"
                + " put a script and its arguments in quotes");
      } else {
        command = UserCommand.of(statement, account, findings);
        secret |= command.hasArguments();
        describe(statement, further.size());
      }
    }
    return command;
  }

  private void describe(Statement statement, int furtherWords) {
    if (furtherWords > 2) {
      findings.different(statement, "the words after user and group are ignored, as in keepalived");
    }
    if (statement.keyword().equals("notify")) {
      findings.different(
          statement, "its last argument is the configured priority, without weights");
    }
    if (statement.keyword().matches("notify(_master)?")) {
      findings.different(statement, "MASTER is reported up to 0.5 s after the promotion");
    } else {
      findings.translated(statement, "service notify");
    }
  }

  /** Null without a script. */
  @Nullable Content content() {
    return commands.isEmpty()
        ? null
        : new Content(
            List.of(Setting.ofMillis("status_interval", POLL_MILLIS)),
            Wrapper.NOTIFY,
            "# on STATE USER GROUP COMMAND...\n" + commands,
            secret);
  }
}
