package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Translation.Content;
import dev.koi.cli.keepalived.Translation.Setting;
import dev.koi.cli.keepalived.UserCommand.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the definition of a tracked script, process or file into a service that checks it. */
final class Checks {

  static final Setting RANK = new Setting("on_failure", "rank");

  /** A weighted number in a tracked file at or below which keepalived enters FAULT. */
  static final int FAULT_WEIGHT = -254;

  private static final long SECOND = 1000;
  private static final long SHORTEST_MILLIS = 100;
  private static final int MAX_COUNT = 1000;
  private static final int MAX_PROCESSES = 65_535;
  private static final Pattern MARIADB = Pattern.compile("(?i)mysql|mariadb|\\b3306\\b");

  private final Function<Statement, Account> usualAccount;
  private final Findings findings;

  Checks(Function<Statement, Account> usualAccount, Findings findings) {
    this.usualAccount = usualAccount;
    this.findings = findings;
  }

  Content script(Statement block, Weight weight) throws ImportException {
    Statement script = required(block, "script");
    Statement user = block.last("user");
    Account account =
        user == null
            ? usualAccount.apply(block)
            : Account.of(user.words().subList(1, user.words().size()));
    UserCommand command = UserCommand.of(script, account, findings);
    if (!UserCommand.furtherWords(script).isEmpty()) {
      findings.different(
          script,
          "only its first word runs, as in keepalived; put it in quotes with its arguments");
    }
    long interval = millis(block, "interval", SECOND);
    long timeout = millis(block, "timeout", interval);
    List<Setting> settings = new ArrayList<>();
    settings.add(Setting.ofMillis("status_interval", interval));
    // The wrapper ends a reversed check itself, because its time-out is a success.
    settings.add(Setting.ofMillis("status_timeout", timeout + (weight.reverse() ? 5 * SECOND : 0)));
    for (String key : List.of("fall", "rise")) {
      Statement count = block.last(weight.reverse() == key.equals("fall") ? "rise" : "fall");
      if (count != null) {
        settings.add(count(key, count, count.number(1, 1, Integer.MAX_VALUE)));
      }
    }
    Statement rise = block.last(weight.reverse() ? "fall" : "rise");
    if (rise != null && !block.has("init_fail")) {
      delaysStart(rise, rise.number(1, 1, Integer.MAX_VALUE), interval);
    }
    String call =
        weight.reverse()
            ? Wrapper.call(
                "expect_failure",
                command.arguments(List.of(Double.toString(timeout / 1e3)), List.of()))
            : Wrapper.call("expect_success", command.arguments(List.of(), List.of()));
    pointToMariadb(block, script);
    translated(block, "script interval timeout weight rise fall user init_fail");
    return content(settings, weight.ranks(), call, command.hasArguments());
  }

  Content process(Statement block, Weight weight) throws ImportException {
    Statement process = required(block, "process");
    List<String> words = process.words().subList(1, process.words().size());
    Statement match = block.last("param_match");
    boolean full = block.has("full_command") || match != null || words.size() > 1;
    String pattern = String.join(" ", words).replaceAll("[\\\\.\\[\\]{}()*+?^$|]", "\\\\$0");
    if (full) {
      pattern = "^" + pattern + endOfPattern(match, words.size() > 1);
    }
    Statement least = block.last("quorum");
    Statement most = block.last("quorum_max");
    int max = most == null ? Integer.MAX_VALUE : most.number(1, 0, MAX_PROCESSES);
    int min = least == null ? Math.min(1, max) : least.number(1, 1, MAX_PROCESSES);
    List<Setting> settings = new ArrayList<>(List.of(Setting.ofMillis("status_interval", SECOND)));
    for (String key : List.of("fall", "rise")) {
      Statement delay =
          block.last(weight.reverse() == key.equals("fall") ? "fork_delay" : "terminate_delay");
      delay = delay == null ? block.last("delay") : delay;
      if (delay != null) {
        long checks = 1 + Math.ceilDiv(delay.millis(), SECOND);
        settings.add(count(key, delay, checks));
        if (key.equals("rise")) {
          delaysStart(delay, checks, SECOND);
        }
      }
    }
    String where = weight.reverse() ? "outside" : "inside";
    List<String> arguments =
        List.of(where, Integer.toString(min), Integer.toString(max), full ? "-f" : "-x", pattern);
    translated(
        block,
        "process param_match weight quorum quorum_max delay terminate_delay fork_delay"
            + " full_command");
    pointToMariadb(block, process);
    findings.different(block, "koi looks for the process once a second, with pgrep");
    return content(
        settings, weight.ranks(), Wrapper.call("expect_processes", arguments), words.size() > 1);
  }

  /** An address that follows a check moves whether or not the other server has the last commits. */
  private void pointToMariadb(Statement block, Statement check) {
    if (MARIADB.matcher(block.words() + " " + check.words()).find()) {
      findings.different(
          check,
          "it only checks the database, so a failover can still lose commits; for MariaDB, see"
              + " docs/mariadb/existing.md");
    }
  }

  private static String endOfPattern(@Nullable Statement match, boolean hasArguments)
      throws ImportException {
    if (match == null) {
      return hasArguments ? "$" : "( |$)";
    }
    return switch (match.words().size() == 1 ? "" : match.word(1)) {
      case "" -> "$";
      case "initial", "partial" -> hasArguments && match.word(1).equals("initial") ? "" : "( |$)";
      default -> throw match.error("expected initial or partial");
    };
  }

  /** The check that the file's number does not cause a FAULT. */
  Content fileFault(Statement block, Weight weight) throws ImportException {
    return weight.ranks()
        ? file(block, weight.signed(), "-gt", FAULT_WEIGHT, false)
        : file(block, 1, weight.reverse() ? "-ne" : "-eq", 0, false);
  }

  /** The check that the file's number does not lower the priority. */
  Content fileRank(Statement block, Weight weight) throws ImportException {
    return file(block, weight.signed(), "-ge", 0, true);
  }

  private Content file(Statement block, int factor, String operator, int limit, boolean ranks)
      throws ImportException {
    String path = required(block, "file").word(1);
    List<String> arguments =
        List.of(path, Integer.toString(factor), operator, Integer.toString(limit));
    translated(block, "file weight");
    findings.different(block, "koi reads the file once a second");
    return content(
        List.of(Setting.ofMillis("status_interval", SECOND)),
        ranks,
        Wrapper.call("expect_number", arguments),
        false);
  }

  private static Content content(List<Setting> given, boolean ranks, String call, boolean secret) {
    List<Setting> settings = new ArrayList<>(given);
    if (ranks) {
      settings.add(RANK);
    }
    return new Content(List.copyOf(settings), Wrapper.CHECK, call, secret);
  }

  /** The line that keepalived uses, if a definition repeats a keyword. */
  static @Nullable Statement effective(Statement block, String keyword) {
    boolean first =
        !block.keyword().equals("vrrp_script") && keyword.matches("process|file|weight");
    return first ? block.first(keyword) : block.last(keyword);
  }

  private static Statement required(Statement block, String keyword) throws ImportException {
    Statement statement = effective(block, keyword);
    if (statement == null) {
      throw block.error("it has no " + keyword);
    }
    return statement;
  }

  private long millis(Statement block, String keyword, long usual) throws ImportException {
    Statement statement = block.last(keyword);
    if (statement == null) {
      return usual;
    }
    long millis = statement.millis() == 0 ? SECOND : statement.millis();
    if (millis < SHORTEST_MILLIS) {
      findings.different(statement, "it is raised to " + Translation.duration(SHORTEST_MILLIS));
    }
    return Math.max(SHORTEST_MILLIS, millis);
  }

  private void delaysStart(Statement source, long checks, long interval) {
    if (checks > 1) {
      String time = Translation.duration((Math.min(checks, MAX_COUNT) - 1) * interval);
      findings.different(
          source,
          "the check passes only "
              + time
              + " after each start of koinode, as with init_fail; lower `rise` in cluster.conf to"
              + " shorten that");
    }
  }

  private Setting count(String key, Statement source, long count) {
    if (count > MAX_COUNT) {
      findings.different(source, "koi counts at most " + MAX_COUNT + " checks");
    }
    return new Setting(key, Long.toString(Math.min(count, MAX_COUNT)));
  }

  private void translated(Statement block, String keywords) {
    findings.translated(block, "a service that checks");
    for (String keyword : keywords.split(" ", -1)) {
      for (Statement statement : block.all(keyword)) {
        if (statement.equals(effective(block, keyword))) {
          findings.translated(statement, "a service that checks");
        } else {
          findings.notTranslated(statement, "keepalived uses another line with this keyword");
        }
      }
    }
  }
}
