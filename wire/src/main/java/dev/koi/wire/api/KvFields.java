package dev.koi.wire.api;

import dev.koi.core.store.Key;
import java.util.Set;

/** Which properties of a {@link KvRequest} each command needs and takes. */
final class KvFields {

  private static final Set<String> WRITER = Set.of("client", "sequence");

  /** Those that must be there, and those that may. */
  private record Shape(Set<String> needs, Set<String> takes) {

    static Shape reading(Set<String> needs, String... takes) {
      return new Shape(needs, Set.of(takes));
    }

    static Shape writing(String... needs) {
      return new Shape(Set.of(needs), WRITER);
    }

    private void check(Command command, String property, boolean there) {
      boolean needed = needs.contains(property);
      if (!there && needed) {
        throw new IllegalArgumentException(command.word() + " needs " + property);
      }
      if (there && !needed && !takes.contains(property)) {
        throw new IllegalArgumentException(command.word() + " takes no " + property);
      }
    }
  }

  private static final Shape GET = Shape.reading(Set.of("key"), "stale");
  private static final Shape LIST = Shape.reading(Set.of(), "key", "stale", "after");
  private static final Shape WATCH = Shape.reading(Set.of("since"), "key", "after");
  private static final Shape SET = Shape.writing("key", "value");
  private static final Shape UNSET = Shape.writing("key");
  private static final Shape IF = Shape.writing("key", "operator", "operand", "value");
  private static final Shape CAS =
      new Shape(Set.of("key", "revision"), Set.of("value", "client", "sequence"));
  private static final Shape IMPORT = Shape.writing("values");
  private static final Shape NOOP = Shape.writing();

  private KvFields() {}

  /**
   * Complains about a property that is missing, or that means nothing for this command: it was probably
   * meant for another one, and to leave it out would do something else than was asked for.
   *
   * @throws IllegalArgumentException in one sentence
   */
  static void check(Command command, KvRequest kv) {
    Shape shape = shape(command);
    shape.check(command, "key", kv.key() != null);
    shape.check(command, "value", kv.value() != null);
    shape.check(command, "operator", kv.operator() != null);
    shape.check(command, "operand", kv.operand() != null);
    shape.check(command, "revision", kv.revision() != null);
    shape.check(command, "values", kv.values() != null);
    shape.check(command, "stale", kv.stale());
    shape.check(command, "since", kv.since() != null);
    shape.check(command, "after", kv.after() != null);
    shape.check(command, "client", kv.client() != null);
    shape.check(command, "sequence", kv.sequence() != null);
    String after = kv.after();
    if (after != null && command != Command.KV_LIST) { // there it is a name, perhaps a folder's
      Key _ = new Key(after);
    }
  }

  private static Shape shape(Command command) {
    return switch (command) {
      case KV_GET -> GET;
      case KV_LIST, KV_EXPORT -> LIST;
      case KV_WATCH -> WATCH;
      case KV_SET -> SET;
      case KV_UNSET -> UNSET;
      case KV_IF -> IF;
      case KV_CAS -> CAS;
      case KV_IMPORT -> IMPORT;
      case NOOP -> NOOP;
      default -> throw new IllegalStateException(command.word() + " is not about keys");
    };
  }
}
