package dev.koi.core.join;

import dev.koi.core.name.NodeName;
import dev.koi.core.store.Command;
import dev.koi.core.store.Key;
import dev.koi.core.store.Store;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys below {@code koi/roles}: each node's last role and zone, which the cluster must still
 * know when that machine is lost. A node has no key as long as its join record says the same.
 */
public final class RoleRecords {

  private static final Key ROLES = new Key("koi/roles");
  private static final int MAX_PER_WRITE = 64;

  private final Store store;
  private final JoinRecords joins;

  /** A view of this store, which is not copied. */
  public RoleRecords(Store store) {
    this.store = store;
    this.joins = new JoinRecords(store);
  }

  /** Returns null if nothing says that this node is more than a voter without a zone. */
  public @Nullable NodeRole role(NodeName name) {
    Store.Item item = store.get(key(name.text()));
    if (item != null) {
      return NodeRole.parse(item.value());
    }
    JoinedNode joined = joins.node(name);
    return joined == null || joined.voter() ? null : new NodeRole(NodeRole.Kind.RUNNER, null);
  }

  /** The next write that brings the keys up to date; null if they are. */
  public @Nullable Command update(Map<NodeName, NodeRole> running, Set<NodeName> members) {
    SortedMap<Key, String> changed = new TreeMap<>();
    running.forEach((name, role) -> {
      if (changed.size() < MAX_PER_WRITE
          && belongs(name, members)
          && !role.equals(Objects.requireNonNullElse(role(name), NodeRole.PLAIN))) {
        changed.put(key(name.text()), role.text());
      }
    });
    if (!changed.isEmpty()) {
      return new Command.Import(changed);
    }
    for (String name : Objects.requireNonNullElse(store.list(ROLES), List.<String>of())) {
      if (!belongs(new NodeName(name), members)) {
        return new Command.Unset(key(name));
      }
    }
    return null;
  }

  private boolean belongs(NodeName name, Set<NodeName> members) {
    return members.contains(name) || joins.node(name) != null || joins.pending().contains(name);
  }

  private static Key key(String name) {
    return new Key(ROLES.path() + "/" + name);
  }
}
