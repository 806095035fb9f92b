package dev.koi.core.handover;

/**
 * Why a daemon cannot be handed over now.
 *
 * @param cause a clause
 * @param advice what helps, as an imperative clause
 * @param passing it usually ends by itself, so it is worth waiting for
 */
public record HandoverObstacle(String cause, String advice, boolean passing) {

  /** Something is under way. */
  public static HandoverObstacle busy(String cause) {
    return new HandoverObstacle(
        cause, "run `koi handover` again when `koi status` shows that it is over", true);
  }

  /** Only an administrator can end it. */
  public static HandoverObstacle lasting(String cause, String advice) {
    return new HandoverObstacle(cause, advice, false);
  }
}
