package dev.koi.cli.keepalived;

import java.util.Set;

/** Makes koi's names of groups and services from keepalived's, which may have any character. */
final class Names {

  static final String ADDRESS = "address";
  static final String NOTIFY = "notify";
  static final Set<String> RESERVED = Set.of(ADDRESS, NOTIFY, "links");

  /** It leaves room for a prefix and a number. */
  private static final int MAX_LENGTH = 50;

  private Names() {}

  /** The prefix is for a name that does not begin with a letter. */
  static String legal(String name, String prefix) {
    String legal = name.replaceAll("[^A-Za-z0-9_-]", "_");
    legal = legal.substring(0, Math.min(legal.length(), MAX_LENGTH));
    return legal.matches("[A-Za-z].*") ? legal : prefix + legal;
  }
}
