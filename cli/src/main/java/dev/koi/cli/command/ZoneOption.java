package dev.koi.cli.command;

import dev.koi.core.name.ZoneName;
import org.jspecify.annotations.Nullable;

/** The option {@code --zone} of the commands that write a node's koi.conf. */
final class ZoneOption {

  static final String DESCRIPTION = "The room or data centre of this node (default: none).";

  private ZoneOption() {}

  /**
   * Returns null if the option was not given.
   *
   * @throws IllegalArgumentException if the text is no label; the message is for the user
   */
  static @Nullable ZoneName read(@Nullable String text) {
    if (text != null && !ZoneName.isLegal(text)) {
      throw new IllegalArgumentException("--zone has " + ZoneName.SYNTAX);
    }
    return text == null ? null : new ZoneName(text);
  }
}
