package dev.koi.cli.client;

import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A long answer of the store, page by page. */
public final class Pages {

  private final Function<KvRequest, Response> asking;
  private final KvRequest question;
  private @Nullable KvView view;
  private @Nullable String warning;
  private @Nullable Response wrong;

  public Pages(Function<KvRequest, Response> asking, KvRequest question) {
    this.asking = asking;
    this.question = question;
  }

  /** Asks for the next one; false if there is none, or if something is {@link #wrong}. */
  public boolean next() {
    String after = view == null ? null : view.next();
    if (view != null && after == null) {
      return false;
    }
    Response response = asking.apply(question.after(after));
    KvView answer = response.kv();
    if (answer == null || response.refusal() != null) {
      wrong = response;
    } else if (answer.next() != null && answer.next().equals(after)) {
      wrong = Response.refused(Refusal.FAILED, "the same page came twice, behind " + after);
    } else {
      view = answer;
      warning = response.message();
    }
    return wrong == null;
  }

  /** The page that came last. */
  public KvView view() {
    if (view == null) {
      throw new IllegalStateException("no page was asked for");
    }
    return view;
  }

  /** What to think of it, null if nothing was said. */
  public @Nullable String warning() {
    return warning;
  }

  /** What came instead of a page, null if nothing has. */
  public @Nullable Response wrong() {
    return wrong;
  }

  public static List<KvView.Item> items(KvView view) {
    return view.items() == null ? List.of() : view.items();
  }
}
