package dev.koi.core.collect;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose changed copies share all but O(log n) of its nodes: an AVL tree. A
 * change to one group therefore costs about the same in a cluster with many groups.
 */
@SuppressWarnings("JdkObsolete") // the records that it backs have SortedMap components
public final class PersistentMap<K extends Comparable<? super K>, V> extends AbstractMap<K, V>
    implements SortedMap<K, V> {

  private final @Nullable Node<K, V> root;

  private PersistentMap(@Nullable Node<K, V> root) {
    this.root = root;
  }

  public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
    return new PersistentMap<>(null);
  }

  /** The same entries; free of cost if the map is persistent already. */
  public static <K extends Comparable<? super K>, V> PersistentMap<K, V> from(SortedMap<K, V> map) {
    if (map instanceof PersistentMap<K, V> persistent) {
      return persistent;
    }
    PersistentMap<K, V> copy = empty();
    for (Map.Entry<K, V> entry : map.entrySet()) {
      copy = copy.with(entry.getKey(), entry.getValue());
    }
    return copy;
  }

  /** A copy in which the key has this value. */
  public PersistentMap<K, V> with(K key, V value) {
    return new PersistentMap<>(insert(root, key, value));
  }

  /** A copy without the key. */
  public PersistentMap<K, V> without(K key) {
    return containsKey(key) ? new PersistentMap<>(delete(root, key)) : this;
  }

  /**
   * Names, in order, each key that only one of the maps has, or whose values are not the same
   * object. What the maps share is skipped, so comparing with an earlier copy costs about as much
   * as the changes did.
   */
  public void differences(PersistentMap<K, V> other, Consumer<K> differs) {
    differences(root, other.root, differs);
  }

  @SuppressWarnings("ReferenceEquality") // shared nodes and values are the same objects
  private void differences(@Nullable Node<K, V> a, @Nullable Node<K, V> b, Consumer<K> differs) {
    if (a == b) {
      return;
    }
    if (a != null && b != null && a.key.compareTo(b.key) == 0) {
      differences(a.left, b.left, differs);
      if (a.value != b.value) {
        differs.accept(a.key);
      }
      differences(a.right, b.right, differs);
      return;
    }
    // Both subtrees cover the same range of keys, in different shapes.
    Iterator<Node<K, V>> first = new InOrder<>(a, node -> node);
    Iterator<Node<K, V>> second = new InOrder<>(b, node -> node);
    Node<K, V> x = first.hasNext() ? first.next() : null;
    Node<K, V> y = second.hasNext() ? second.next() : null;
    while (x != null && y != null) {
      int order = x.key.compareTo(y.key);
      if (order != 0 || x.value != y.value) {
        differs.accept(order <= 0 ? x.key : y.key);
      }
      if (order <= 0) {
        x = first.hasNext() ? first.next() : null;
      }
      if (order >= 0) {
        y = second.hasNext() ? second.next() : null;
      }
    }
    Node<K, V> rest = x == null ? y : x;
    if (rest != null) {
      differs.accept(rest.key);
      (x == null ? second : first).forEachRemaining(node -> differs.accept(node.key));
    }
  }

  @Override
  @SuppressWarnings("unchecked") // as in TreeMap, a key of another type is a ClassCastException
  public @Nullable V get(Object key) {
    K wanted = (K) key;
    Node<K, V> node = root;
    while (node != null) {
      int order = wanted.compareTo(node.key);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return root == null ? 0 : root.size;
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return new InOrder<>(root, node -> new SimpleImmutableEntry<>(node.key, node.value));
      }

      @Override
      public int size() {
        return PersistentMap.this.size();
      }
    };
  }

  @Override
  public Collection<V> values() {
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return new InOrder<>(root, node -> node.value);
      }

      @Override
      public int size() {
        return PersistentMap.this.size();
      }
    };
  }

  @Override
  public @Nullable Comparator<? super K> comparator() {
    return null;
  }

  @Override
  public K firstKey() {
    return end(root, true).key;
  }

  @Override
  public K lastKey() {
    return end(root, false).key;
  }

  @Override
  public SortedMap<K, V> subMap(K from, K to) {
    return asTree().subMap(from, to);
  }

  @Override
  public SortedMap<K, V> headMap(K to) {
    return asTree().headMap(to);
  }

  @Override
  public SortedMap<K, V> tailMap(K from) {
    return asTree().tailMap(from);
  }

  private SortedMap<K, V> asTree() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(this));
  }

  private Node<K, V> end(@Nullable Node<K, V> node, boolean first) {
    if (node == null) {
      throw new NoSuchElementException("the map is empty");
    }
    Node<K, V> next = first ? node.left : node.right;
    return next == null ? node : end(next, first);
  }

  private Node<K, V> insert(@Nullable Node<K, V> node, K key, V value) {
    if (node == null) {
      return new Node<>(key, value, null, null);
    }
    int order = key.compareTo(node.key);
    if (order == 0) {
      return new Node<>(key, value, node.left, node.right);
    }
    return order < 0
        ? balanced(node, insert(node.left, key, value), node.right)
        : balanced(node, node.left, insert(node.right, key, value));
  }

  private @Nullable Node<K, V> delete(@Nullable Node<K, V> node, K key) {
    if (node == null) {
      return null;
    }
    int order = key.compareTo(node.key);
    if (order != 0) {
      return order < 0
          ? balanced(node, delete(node.left, key), node.right)
          : balanced(node, node.left, delete(node.right, key));
    }
    if (node.right == null) {
      return node.left;
    }
    Node<K, V> successor = end(node.right, true);
    return balanced(successor, node.left, delete(node.right, successor.key));
  }

  /** The entry of {@code top} above two subtrees whose heights differ by at most two. */
  private Node<K, V> balanced(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (left != null && left.height > height(right) + 1) {
      Node<K, V> inner = left.right;
      return inner != null && inner.height > height(left.left)
          ? inner.above(left.above(left.left, inner.left), top.above(inner.right, right))
          : left.above(left.left, top.above(inner, right));
    }
    if (right != null && right.height > height(left) + 1) {
      Node<K, V> inner = right.left;
      return inner != null && inner.height > height(right.right)
          ? inner.above(top.above(left, inner.left), right.above(inner.right, right.right))
          : right.above(top.above(left, inner), right.right);
    }
    return top.above(left, right);
  }

  /** The length of the longest path from the root. */
  int height() {
    return height(root);
  }

  private static int height(@Nullable Node<?, ?> node) {
    return node == null ? 0 : node.height;
  }

  private static final class Node<K, V> {

    final K key;
    final V value;
    final @Nullable Node<K, V> left;
    final @Nullable Node<K, V> right;
    final int height;
    final int size;

    Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      this.height = 1 + Math.max(height(left), height(right));
      this.size = 1 + (left == null ? 0 : left.size) + (right == null ? 0 : right.size);
    }

    Node<K, V> above(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return new Node<>(key, value, newLeft, newRight);
    }
  }

  private static final class InOrder<K, V, T> implements Iterator<T> {

    private final Deque<Node<K, V>> path;
    private final Function<Node<K, V>, T> element;

    InOrder(@Nullable Node<K, V> root, Function<Node<K, V>, T> element) {
      this.path = new ArrayDeque<>(height(root));
      this.element = element;
      descend(root);
    }

    private void descend(@Nullable Node<K, V> from) {
      for (Node<K, V> node = from; node != null; node = node.left) {
        path.push(node);
      }
    }

    @Override
    public boolean hasNext() {
      return !path.isEmpty();
    }

    @Override
    public T next() {
      Node<K, V> node = path.pop();
      descend(node.right);
      return element.apply(node);
    }
  }
}
