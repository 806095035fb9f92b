package dev.koi.node.rollout;

import dev.koi.wire.api.Bundle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bundle while its pieces arrive, one after the other. */
final class Pieces {

  private final String id;
  private final int count;
  private final List<String> received = new ArrayList<>();

  Pieces(String id, int count) {
    this.id = id;
    this.count = count;
  }

  boolean isOf(String bundle, int pieces) {
    return id.equals(bundle) && count == pieces;
  }

  /** Takes the piece if it is the next one. */
  void offer(int index, @Nullable String data) {
    if (data != null && index == need()) {
      received.add(data);
    }
  }

  /** The index of the next piece; -1 if all are here. */
  int need() {
    return received.size() < count ? received.size() : -1;
  }

  Bundle bundle() {
    return new Bundle(id, received);
  }
}
