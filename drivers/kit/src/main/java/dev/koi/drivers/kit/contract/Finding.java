package dev.koi.drivers.kit.contract;

/**
 * Something that {@code status} has found, and the next step for the administrator.
 *
 * @param code one that the template's {@code problems.conf} declares
 * @param advice each command in it stands between backquotes
 */
public record Finding(String code, Severity severity, String text, String advice) {

  /** How serious a finding is, the least serious first. */
  public enum Severity {
    NOTICE,
    WARNING,
    CRITICAL,
  }

  /** A finding that leaves the verdict as it is. */
  public static Finding notice(String code, String text, String advice) {
    return new Finding(code, Severity.NOTICE, text, advice);
  }

  /** A finding that makes the verdict DEGRADED. */
  public static Finding problem(String code, String text, String advice) {
    return new Finding(code, Severity.WARNING, text, advice);
  }

  /** Clients cannot use this server. On a standby the daemon counts it as a warning. */
  public static Finding critical(String code, String text, String advice) {
    return new Finding(code, Severity.CRITICAL, text, advice);
  }

  /** Clients could not use this standby as master. It is a warning, and the last successor. */
  public static Finding ofUnusableStandby(String code, String text, String advice) {
    return critical(code, text, advice);
  }

  /** Makes this a notice below a feature level, because an upgrade waits for the verdict OK. */
  public Finding fromLevel(int level, Invocation call) {
    return noticeUnless(call.featureLevel() >= level);
  }

  public Finding noticeUnless(boolean degrades) {
    return degrades ? this : notice(code, text, advice);
  }

  public boolean degrades() {
    return severity != Severity.NOTICE;
  }

  /** The line that states this finding in the output of {@code status}. */
  String line() {
    String tag = "[" + code + (severity == Severity.CRITICAL ? " critical] " : "] ");
    return (degrades() ? "KOI_PROBLEM " : "KOI_NOTICE ") + tag + text.replace('\n', ' ');
  }
}
