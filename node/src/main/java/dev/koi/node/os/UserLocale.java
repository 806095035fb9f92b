package dev.koi.node.os;

import java.util.Map;

/** Gives child processes the user's locale, which tools/locale.sh overrides for the JVM alone. */
public final class UserLocale {

  /** Empty if the user had no LC_ALL, else "=" and its value. Absent if nothing was overridden. */
  private static final String SAVED = "KOI_USER_LC_ALL";

  private UserLocale() {}

  /** Undoes the override in the environment of a process that is about to be started. */
  public static void restore(Map<String, String> environment) {
    String saved = environment.remove(SAVED);
    if (saved == null) {
      return;
    }
    if (saved.isEmpty()) {
      environment.remove("LC_ALL");
    } else {
      environment.put("LC_ALL", saved.substring(1));
    }
  }
}
