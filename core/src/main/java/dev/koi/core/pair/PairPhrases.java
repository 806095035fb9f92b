package dev.koi.core.pair;

import dev.koi.core.name.NodeName;
import java.util.List;

/**
 * The words by which the findings of a pair are recognized. A node reports its findings as text, so
 * these stay the same between versions.
 */
public final class PairPhrases {
  public static final String NO_ANSWER = " does not answer, ";
  public static final String ALONE = "This node continues without ";
  public static final String AGENT_FAILED = "its fence agent failed: ";
  public static final String CANNOT_FENCE = "The tiebreak cannot fence ";
  public static final String NO_AGENT = "this node has no usable agent for it";
  public static final String PROGRAM_UNUSABLE = "the tiebreak cannot use it";
  public static final String DEVICE = "The fence device of ";
  public static final String FAILS_TEST = " fails its test: ";

  private PairPhrases() {}

  /** Whether the finding says that its node can decide nothing without the silent peer. */
  public static boolean waitsFor(NodeName peer, String finding) {
    return finding.startsWith(peer + NO_ANSWER);
  }

  /** Whether the finding says that its node could not fence the peer. */
  public static boolean preventsFence(NodeName peer, String finding) {
    int end = finding.indexOf(FAILS_TEST);
    if (finding.startsWith(DEVICE) && end >= DEVICE.length()) {
      return List.of(finding.substring(DEVICE.length(), end).split(", ", -1)).contains(peer.text());
    }
    return finding.startsWith(CANNOT_FENCE + peer + ":") || finding.endsWith(PROGRAM_UNUSABLE);
  }
}
