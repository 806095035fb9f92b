package dev.koi.cli.definition;

import java.util.ArrayList;
import java.util.List;

/** The exit codes that many commands share, as {@code code:meaning}. */
public final class ExitCodes {

  public static final List<String> LOCAL =
      List.of("0:done", "1:refused or failed", "2:wrong arguments");

  public static final List<String> WITH_DAEMON =
      join(LOCAL, List.of("3:no daemon reachable, or no quorum in time"));

  private ExitCodes() {}

  public static List<String> join(List<String> first, List<String> second) {
    List<String> codes = new ArrayList<>(first);
    codes.addAll(second);
    return List.copyOf(codes);
  }
}
