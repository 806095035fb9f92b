package dev.koi.core.join;

import dev.koi.core.name.NodeName;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys below {@code koi/join}: which nodes joined, who still waits for a vote, and spent
 * tokens.
 */
public final class JoinRecords {

  private static final Key ALL = new Key("koi/join");
  private static final Key NODES = new Key("koi/join/nodes");
  private static final Key PENDING = new Key("koi/join/pending");
  private static final Key USED = new Key("koi/join/used");

  private final Store store;

  /** A view of this store, which is not copied. */
  public JoinRecords(Store store) {
    this.store = store;
  }

  /** By whom a token was spent. {@code attempt} is the hash of the joiner's random id. */
  public record Use(NodeName name, String attempt) {}

  /**
   * Whether the cluster has ever taken a node in by itself, so that koi.conf may not list all
   * nodes.
   */
  public boolean exist() {
    return store.nextName(ALL, null) != null;
  }

  public List<JoinedNode> nodes() {
    return names(NODES).stream().map(this::node).filter(Objects::nonNull).toList();
  }

  public @Nullable JoinedNode node(NodeName name) {
    Store.Item item = store.get(below(NODES, name.text()));
    if (item == null) {
      return null;
    }
    String[] words = item.value().split(" ", -1);
    return new JoinedNode(name, words[0].equals("voter"), words[1]);
  }

  /** Who is made a voter as soon as it is heard. */
  public List<NodeName> pending() {
    return names(PENDING);
  }

  /** Null if the token of this hash is not spent. */
  public @Nullable Use use(String tokenHash) {
    Store.Item item = store.get(below(USED, tokenHash));
    if (item == null) {
      return null;
    }
    String[] words = item.value().split(" ", -1);
    return new Use(new NodeName(words[0]), words[1]);
  }

  /** Spends the token and records the node, in one entry. */
  public static Command admit(JoinedNode node, String tokenHash, String attempt) {
    String name = node.name().text();
    SortedMap<Key, String> values = new TreeMap<>();
    values.put(below(USED, tokenHash), name + " " + attempt);
    values.put(below(NODES, name), (node.voter() ? "voter " : "runner ") + node.address());
    if (node.voter()) {
      values.put(below(PENDING, name), "");
    }
    return new Command.Import(values);
  }

  /** After a recovery the voters are other ones than koi.conf lists. */
  public static Command markRecovered() {
    return new Command.Set(below(ALL, "recovered"), "");
  }

  public static Command setPending(NodeName name) {
    return new Command.Set(below(PENDING, name.text()), "");
  }

  public static Command clearPending(NodeName name) {
    return new Command.Unset(below(PENDING, name.text()));
  }

  public static Command forget(NodeName name) {
    return new Command.Unset(below(NODES, name.text()));
  }

  private List<NodeName> names(Key folder) {
    List<String> names = store.list(folder);
    return names == null ? List.of() : names.stream().map(NodeName::new).toList();
  }

  private static Key below(Key folder, String name) {
    return new Key(folder.path() + "/" + name);
  }
}
