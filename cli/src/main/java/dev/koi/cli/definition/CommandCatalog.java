package dev.koi.cli.definition;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All commands, in the order of the help. A topic is built only when a search reaches it, so that
 * the number of commands adds nothing to the start of {@code koi status}.
 */
public final class CommandCatalog {

  /** A command. One of two words follows the entry of its first word. */
  public sealed interface Entry permits CommandDefinition, Annotated {
    String name();
  }

  /**
   * A command that only picocli reads: one that does local work, or a {@link CommandParent}.
   *
   * @param factory makes a {@link Documented} picocli command, or a {@code CommandLine} of such
   */
  public record Annotated(String name, BiFunction<Options, World, Object> factory)
      implements Entry {}

  private final List<Supplier<List<Entry>>> topics;
  private final List<List<Entry>> built = new ArrayList<>();

  public CommandCatalog(List<Supplier<List<Entry>>> topics) {
    this.topics = List.copyOf(topics);
  }

  /** A word that only stands before other commands. */
  public static Entry parent(String name, Purpose purpose, String about, String... examples) {
    return new Annotated(name, (_, _) -> new CommandParent(new Page(purpose, about, examples)));
  }

  /** The command of this name; null if there is none. */
  public @Nullable Entry find(String name) {
    for (int i = 0; i < topics.size(); i++) {
      for (Entry entry : topic(i)) {
        if (entry.name().equals(name)) {
          return entry;
        }
      }
    }
    return null;
  }

  /** The command below this one that has this second word. They are in the same topic. */
  public @Nullable Entry find(Entry parent, String word) {
    String name = parent.name() + " " + word;
    for (List<Entry> topic : built) {
      for (Entry entry : topic) {
        if (entry.name().equals(name)) {
          return entry;
        }
      }
    }
    return null;
  }

  public List<Entry> all() {
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < topics.size(); i++) {
      entries.addAll(topic(i));
    }
    return entries;
  }

  private List<Entry> topic(int index) {
    if (index == built.size()) {
      built.add(topics.get(index).get());
    }
    return built.get(index);
  }
}
