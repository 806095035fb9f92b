package dev.koi.core.guard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Something that a service's promote leaves on the machine and that no process carries, so that killing does
 * not end it. It is gone before the group may be promoted elsewhere (SAFETY R5, G3).
 *
 * @param name as a person writes it: the address, the path, the unit with its ending
 */
public record Leftover(Kind kind, String name) {

  /** What it is. */
  public enum Kind {
    ADDRESS,
    ROUTE,
    UNIT,
    MOUNT,
    DOCKER
  }

  /** How long an unmount may take to write what is cached, beyond the time-out of a demotion. */
  public static final Duration FLUSH_TIME = Duration.ofMinutes(10);

  /** Before an address that only goes if koi has added it: that of a service of type vip. */
  private static final String VIP = "vip:";

  private static final String ROUTE = "route:";

  /** Before the name of a container of Docker, or of a Compose project. */
  public static final String DOCKER = "docker/";

  /** The address of a service of type vip. */
  public static Leftover vip(String address) {
    return new Leftover(Kind.ADDRESS, VIP + address);
  }

  /** A route of a service of type vip. It only goes if koi has added it. */
  public static Leftover route(String route) {
    return new Leftover(Kind.ROUTE, ROUTE + route);
  }

  /** The one of this name, which a configuration has accepted. */
  public static Leftover named(String name) {
    if (name.startsWith("/")) {
      return new Leftover(Kind.MOUNT, name);
    }
    if (name.startsWith(DOCKER)) {
      return new Leftover(Kind.DOCKER, name);
    }
    if (name.startsWith(ROUTE) && name.contains("/")) { // the name of a unit has no slash
      return new Leftover(Kind.ROUTE, name);
    }
    return new Leftover(name.matches("(vip:)?[0-9A-Fa-f.:]+") ? Kind.ADDRESS : Kind.UNIT, name);
  }

  /**
   * Lower ones are removed first: who reaches an address reaches the service, and a unit may still use what
   * is mounted. A block device comes after its mount point, to find what is left then.
   */
  public int rank() {
    return switch (kind) {
      case ADDRESS, ROUTE -> 0;
      case UNIT, DOCKER -> 1;
      case MOUNT -> name.startsWith("/dev/") ? 3 : 2;
    };
  }

  /** Whether it is a path below that mount. */
  public boolean isBelow(Leftover outer) {
    return outer.kind == Kind.MOUNT
        && !equals(outer)
        && name.startsWith(outer.name.endsWith("/") ? outer.name : outer.name + "/");
  }

  /** Whether it is an address or a route of a service of type vip. */
  public boolean isOfVip() {
    return kind == Kind.ROUTE || (kind == Kind.ADDRESS && name.startsWith(VIP));
  }

  /** The same text for all spellings of one address, to compare by. */
  public String key() {
    if (kind == Kind.ADDRESS && name.startsWith(VIP)) {
      return named(name.substring(VIP.length())).key();
    }
    if (kind != Kind.ADDRESS || name.indexOf(':') < 0) {
      return name;
    }
    String[] halves = name.toLowerCase(Locale.ROOT).split("::", -1);
    List<String> words = words(halves[0]);
    List<String> tail = halves.length > 1 ? words(halves[1]) : List.of();
    while (words.size() + tail.size() < 8) {
      words.add("0");
    }
    words.addAll(tail);
    return String.join(":", words);
  }

  private static List<String> words(String text) {
    List<String> words = new ArrayList<>();
    for (String word : text.split(":", -1)) {
      if (!word.isEmpty()) {
        words.add(word.replaceFirst("^0+(?=.)", ""));
      }
    }
    return words;
  }

  @Override
  public String toString() {
    return name;
  }
}
