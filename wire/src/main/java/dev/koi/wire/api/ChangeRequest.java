package dev.koi.wire.api;

import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.RolloutOptions;
import io.avaje.jsonb.Json;
import org.jspecify.annotations.Nullable;

/**
 * The argument of {@link Command#DEFINITION_CHANGE}. The caller repeats it until the answer is
 * final, so a new leader begins again by itself.
 *
 * @param id random and positive; the roll-out gets it
 * @param base the revision that the caller has compared with
 * @param origin the revision that a rollback restores; -1 for any other change
 * @param data the piece {@code index} of the bundle, if the leader has asked for one
 * @param operation null: it rolls out the bundle
 * @param consent {@link #ANY}, or the {@link ChangeAnswer#digest} of what the user has agreed to
 */
@Json
public record ChangeRequest(
    Intent intent,
    long id,
    long base,
    long origin,
    String bundle,
    int pieces,
    int index,
    @Nullable String data,
    String summary,
    @Nullable Operation operation,
    RolloutOptions options,
    String consent) {

  /** The user agrees to whatever would stop, except what needs {@link RolloutOptions#attended}. */
  public static final String ANY = "*";

  /** What is asked for. */
  public enum Intent {
    PREVIEW,
    COMMIT,
    /** Stops the roll-out of this id as if it had failed. */
    CANCEL,
  }

  public ChangeRequest {
    Checks.present(intent, "intent");
    Checks.range(id, 1, Long.MAX_VALUE, "id");
    Checks.range(pieces, 0, Bundle.MAX_PIECES, "pieces");
    Checks.present(summary, "summary");
    Checks.present(options, "options");
    Checks.present(consent, "consent");
    if (!Checks.present(bundle, "bundle").matches(pieces == 0 ? "" : "[0-9a-f]{32}")) {
      throw new IllegalArgumentException("bundle is no id");
    }
  }

  public ChangeRequest withPiece(int number, @Nullable String piece) {
    return new ChangeRequest(
        intent, id, base, origin, bundle, pieces, number, piece, summary, operation, options,
        consent);
  }

  public ChangeRequest asPreview() {
    return new ChangeRequest(
        Intent.PREVIEW,
        id,
        base,
        origin,
        bundle,
        pieces,
        index,
        data,
        summary,
        operation,
        options,
        consent);
  }

  public ChangeRequest withConsent(String given) {
    return new ChangeRequest(
        intent, id, base, origin, bundle, pieces, index, data, summary, operation, options, given);
  }
}
