package dev.koi.core.service;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.ServiceName;

/** A service with its group, written {@code GROUP/SERVICE}. */
public record ServicePlace(GroupName group, ServiceName service) {

  /**
   * Reads {@code GROUP/SERVICE}.
   *
   * @throws IllegalArgumentException if it is something else
   */
  public static ServicePlace parse(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length != 2 || !GroupName.isLegal(parts[0]) || !GroupName.isLegal(parts[1])) {
      throw new IllegalArgumentException("expected GROUP/SERVICE, found '" + text + "'");
    }
    return new ServicePlace(new GroupName(parts[0]), new ServiceName(parts[1]));
  }

  /** As a user would write it. */
  public String words() {
    return group.equals(GroupName.DEFAULT) ? service.text() : toString();
  }

  @Override
  public String toString() {
    return group + "/" + service;
  }
}
