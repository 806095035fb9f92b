package dev.koi.core.message;

import dev.koi.core.collect.Bytes;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeId;
import dev.koi.core.name.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How the nodes of a group share the TCP connections of its virtual IPs (SAFETY R10). */
public sealed interface ConnectionSync extends Message.Auxiliary {

  /**
   * Says which lists the sender has, and may bring pages that the receiver lacks.
   *
   * @param versions the highest version of each list, by its id
   */
  record Lists(
      GroupName group,
      NodeName sender,
      Map<Long, Long> versions,
      @Nullable Update update,
      boolean wantsReply)
      implements ConnectionSync {

    public Lists {
      versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
    }

    /** Returns the same with empty pages, for a receiver that has no room. */
    public Lists withoutEntries() {
      if (update == null) {
        return this;
      }
      List<Page> empty =
          update.pages.stream()
              .map(page -> new Page(page.index, page.version, Bytes.NONE))
              .toList();
      return new Lists(
          group, sender, versions, new Update(update.list, update.after, empty), wantsReply);
    }
  }

  /** Asks the leader where a master is, because runners that poll do not hear each other. */
  record Locate(NodeId node) implements ConnectionSync {}

  /** Tells one address at which the leader hears that node. */
  record Located(NodeId node, Bytes host, int port) implements ConnectionSync {

    public Located {
      if ((host.size() != 4 && host.size() != 16) || port < 1 || port > 65_535) {
        throw new IllegalArgumentException("a node is at an IP address and a port");
      }
    }
  }

  /** The pages of a list that follow the version {@code after}, oldest first. */
  record Update(long list, long after, List<Page> pages) {

    public Update {
      pages = List.copyOf(pages);
    }
  }

  /**
   * A part of a list, which replaces the earlier one with this index.
   *
   * @param entries only koi-guard reads them
   */
  record Page(int index, long version, Bytes entries) {
    public static final int COUNT = 128;
    public static final int MAX_BYTES = 16 * 1024;

    public Page {
      if (index < 0 || index >= COUNT || entries.size() > MAX_BYTES) {
        throw new IllegalArgumentException("a list has 128 pages of up to 16 KiB");
      }
    }
  }
}
