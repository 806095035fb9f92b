package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@code koi apply}, {@code config rollback}, {@code restart}, {@code reload} and the {@code
 * --cluster} forms print with {@code -o json}.
 *
 * @param version of this format: {@value #VERSION}
 * @param code the exit code
 * @param changed whether anything was rolled out, or with {@code --dry-run} would be
 * @param revision the one that the nodes shall have now; with {@code --dry-run}, afterwards
 * @param state unchanged, planned, refused, or that of the {@link DefinitionView.Rollout}
 * @param difference as the text shows it
 * @param interruptions what stops or is removed while it runs
 * @param upgrade only of {@code koi replica upgrade}
 * @param impacts what the services would lose or interrupt
 */
@Json
public record ChangeView(
    int version,
    int code,
    boolean changed,
    long revision,
    String state,
    String message,
    List<String> difference,
    List<DefinitionView.Step> steps,
    List<String> interruptions,
    List<String> errors,
    List<String> warnings,
    @Nullable Upgrade upgrade,
    List<ImpactView> impacts) {

  public static final int VERSION = 1;

  /**
   * The upgrade of a replicated service.
   *
   * @param way conversion or node-by-node
   * @param from the oldest version among the nodes
   * @param pauseSeconds how long writes will probably stop; null if the service does not say
   * @param singleCopySeconds for how long only the master will probably have current data; null if
   *     the service does not say
   */
  @Json
  public record Upgrade(
      String way,
      String from,
      String to,
      @Nullable Long pauseSeconds,
      @Nullable Long singleCopySeconds) {}
}
