package dev.koi.cli.kv;

import dev.koi.cli.client.Pages;
import dev.koi.cli.definition.Invocation;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Problems;
import dev.koi.cli.render.StoreText;
import dev.koi.cli.request.Asking;
import dev.koi.cli.request.Watch;
import dev.koi.config.text.Arguments;
import dev.koi.config.text.ControlCharacters;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.KvPair;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** {@code koi kv} and {@code koi noop}: from words to questions, and answers to text. */
public final class Keys {

  private static final String FROM_INPUT = "-";
  private static final String ESCAPED =
      "koi kv get: control characters are escaped; a pipe or a file gets the exact value";

  private final World world;
  private final Invocation line;
  private final Options options;
  private final Asking asking;

  public Keys(World world, Invocation line, Asking asking) {
    this.world = world;
    this.line = line;
    this.options = line.options();
    this.asking = asking;
  }

  /** Returns the exit code. */
  public int run() {
    try {
      return switch (line.command()) {
        case KV_GET -> value(answer(reading()));
        case KV_LIST -> names();
        case KV_EXPORT -> export();
        case KV_WATCH -> new KeyWatch(world, line, asking).run(Watch::pause);
        case KV_IMPORT -> asking.print(new KeyImport(world, line, asking).run());
        case KV_SET, KV_UNSET, KV_IF, KV_CAS, NOOP ->
            asking.print(answer(writing().by(UUID.randomUUID(), 1)));
        default -> throw new IllegalStateException(line.command().word() + " is not about keys");
      };
    } catch (IllegalArgumentException e) {
      return asking.print(Response.refused(Refusal.MALFORMED, String.valueOf(e.getMessage())));
    } catch (IOException e) {
      return asking.print(Response.refused(Refusal.FAILED, Problems.of(e)));
    }
  }

  private Response answer(KvRequest kv) {
    return asking.sender().answer(line.command(), kv);
  }

  private KvRequest writing() throws IOException {
    List<String> words = new ArrayList<>();
    for (String word : line.words()) {
      words.add(Arguments.text(word));
    }
    return switch (line.command()) {
      case KV_SET -> KvRequest.set(words.get(0), text(words.get(1)));
      case KV_UNSET -> KvRequest.of(words.get(0));
      case KV_IF -> KvRequest.setIf(words.get(0), words.get(1), words.get(2), text(words.get(4)));
      case KV_CAS ->
          KvRequest.swap(
              words.get(0),
              Long.parseLong(words.get(1)),
              options.unset ? null : text(words.get(2)));
      default -> KvRequest.of(null);
    };
  }

  /** What {@code get} prints has a newline at its end, which is not the value's. */
  private String text(String word) throws IOException {
    return word.equals(FROM_INPUT) ? world.in().value() : word;
  }

  /** The key that a reading command names, null if it names none. */
  static @Nullable String key(Invocation line) {
    String word = line.first();
    return word == null ? null : Arguments.text(word);
  }

  private KvRequest reading() {
    KvRequest kv = KvRequest.of(key(line));
    return options.stale ? kv.staleToo() : kv;
  }

  private int value(Response response) {
    KvView view = response.kv();
    if (view == null || response.refusal() != null) {
      return asking.print(response);
    }
    if (options.format == Options.Format.JSON) {
      print(ApiJson.write(view));
    } else {
      String value = String.valueOf(view.value());
      print(value);
      if (!shown(world, value).equals(value)) {
        world.out().flush();
        world.err().println(ESCAPED);
      }
    }
    sayAge(view, response.message());
    return response.code();
  }

  private int names() {
    Pages pages = asking.sender().pages(line.command(), reading());
    List<String> names = new ArrayList<>();
    while (pages.next()) {
      names.addAll(pages.view().names() == null ? List.of() : pages.view().names());
    }
    if (pages.wrong() != null) {
      return asking.print(pages.wrong());
    }
    KvView last = pages.view();
    if (options.format == Options.Format.JSON) {
      long revision = last.storeRevision() == null ? 0 : last.storeRevision();
      KvView.AsOf asOf = new KvView.AsOf(last.ageMillis(), revision);
      print(ApiJson.write(KvView.names(names, null, asOf)));
    } else {
      names.forEach(this::print);
    }
    sayAge(last, pages.warning());
    return ExitCode.DONE;
  }

  private int export() {
    Pages pages = asking.sender().pages(line.command(), reading());
    while (pages.next()) {
      for (KvView.Item item : Pages.items(pages.view())) {
        print(ApiJson.write(new KvPair(item.key(), String.valueOf(item.value()))));
      }
    }
    if (pages.wrong() != null) {
      return asking.print(pages.wrong());
    }
    sayAge(pages.view(), pages.warning());
    return ExitCode.DONE;
  }

  private void print(String text) {
    print(world, text);
  }

  /** In UTF-8 whatever the locale: another one's characters would not come back as they were. */
  public static void print(World world, String text) {
    world.out().writeBytes((shown(world, text) + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /** Whoever can write a key must not control the terminal of whoever reads it. */
  private static String shown(World world, String text) {
    return world.terminal() ? ControlCharacters.escaped(text) : text;
  }

  private void sayAge(KvView view, @Nullable String warning) {
    if (options.stale) {
      String koi = "koi " + line.command().word() + ": ";
      world.err().println(koi + StoreText.age(view.ageMillis()));
      if (warning != null) {
        world.err().println(koi + warning);
      }
    }
  }
}
