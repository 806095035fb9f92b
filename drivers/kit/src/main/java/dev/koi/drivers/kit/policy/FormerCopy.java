package dev.koi.drivers.kit.policy;

import dev.koi.drivers.kit.contract.Finding;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Data that was set aside.
 *
 * @param name sorts by age
 * @param expires the master had all its acknowledged writes
 * @param unused it is a restored backup that never followed a master
 */
public record FormerCopy(String name, boolean expires, boolean unused) {

  /** The part of a name that sorts by age, such as 20260314T020001Z. */
  public static String timeName(Instant time) {
    return time.toString().substring(0, 19).replace("-", "").replace(":", "") + "Z";
  }

  /** Says what only this copy has, in the words that {@code follow} has left in it. */
  public Finding lostWrites(String writes) {
    return Finding.notice(
        "LOST_WRITES_KEPT",
        "%s has what the master lacks: %s".formatted(name, writes.strip()),
        "fetch what you need from it, then run `koi replica prune`");
  }

  /** How {@code status} lists it. */
  public String statusLine() {
    return (expires ? "KOI_SET_ASIDE " : "KOI_SOLE_COPY ") + name;
  }

  /**
   * Those to delete so that only so many that expire are left. Unused ones go first, then the
   * oldest.
   */
  public static List<FormerCopy> surplus(List<FormerCopy> copies, long keep) {
    List<FormerCopy> expiring =
        copies.stream()
            .filter(FormerCopy::expires)
            .sorted(
                Comparator.comparing((FormerCopy copy) -> !copy.unused)
                    .thenComparing(FormerCopy::name))
            .toList();
    return expiring.subList(0, (int) Math.max(0, expiring.size() - keep));
  }
}
