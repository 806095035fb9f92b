package dev.koi.config;

/**
 * A key that means something else than before.
 *
 * @param key with its section
 */
public record Changed(String key, OnReload effect) {

  /** Followed by its name, the key of a named group's whole section. */
  public static final String GROUP_SECTION = "group ";
}
