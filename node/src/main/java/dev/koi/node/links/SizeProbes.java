package dev.koi.node.links;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The latest round of full-size probes: on which paths one of them arrived. */
public final class SizeProbes {

  /** So that the loss of one is not taken for a narrow path. */
  static final int PER_PATH = 4;

  private final Map<Long, InetSocketAddress> sent = new HashMap<>();
  private final Map<InetSocketAddress, Boolean> arrived = new HashMap<>();

  void sent(long nonce, InetSocketAddress path) {
    sent.put(nonce, path);
    arrived.put(path, false);
  }

  void answered(long nonce) {
    InetSocketAddress path = sent.remove(nonce);
    if (path != null) {
      arrived.put(path, true);
    }
  }

  /** Null if none was sent on this path. */
  public @Nullable Boolean arrived(InetSocketAddress path) {
    return arrived.get(path);
  }

  public boolean allArrived() {
    return !arrived.containsValue(false);
  }
}
