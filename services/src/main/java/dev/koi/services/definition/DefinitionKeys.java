package dev.koi.services.definition;

import dev.koi.core.store.Key;
import dev.koi.wire.api.Bundle;

/** Where the store keeps the definition. Below {@code koi/}, only koi itself writes. */
public final class DefinitionKeys {

  /** Holds the {@link DefinitionLog}, as JSON. */
  public static final Key LOG = new Key("koi/definition/log");

  /** Has a folder for each {@link Bundle}, with its pieces. */
  public static final Key BUNDLES = new Key("koi/definition/bundles");

  private DefinitionKeys() {}

  public static Key piece(String bundle, int index) {
    return new Key(BUNDLES.path() + "/" + bundle + "/" + index);
  }

  /** The id of the bundle that a key below {@link #BUNDLES} belongs to. */
  public static String bundleOf(Key piece) {
    return piece.path().substring(BUNDLES.path().length() + 1).split("/", -1)[0];
  }
}
