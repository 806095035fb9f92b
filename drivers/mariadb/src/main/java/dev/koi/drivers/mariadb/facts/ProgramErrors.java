package dev.koi.drivers.mariadb.facts;

import dev.koi.drivers.kit.policy.ProgramLog;
import java.util.regex.Pattern;

/** Recognizes the errors in the output of MariaDB's programs. */
public final class ProgramErrors {
  private static final Pattern SERVER = Pattern.compile("\\[ERROR\\] (.*)");

  /** The tools have no common form, and they also print names such as app/failed_jobs.ibd. */
  private static final Pattern TOOL =
      Pattern.compile(
          "(?i)^(?!.*\\[(?:Note|Warning)\\])(?:\\[\\d+\\] [\\d-]+ [\\d:]+ )?"
              + "(.*(?<![\\w/.-])(?:error|errcode|errno|failed)(?![\\w/]|\\.\\w).*)");

  private ProgramErrors() {}

  public static ProgramLog newServerLog() {
    return new ProgramLog(SERVER);
  }

  public static ProgramLog newToolLog() {
    return new ProgramLog(TOOL);
  }
}
