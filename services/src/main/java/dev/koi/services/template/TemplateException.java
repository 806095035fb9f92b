package dev.koi.services.template;

import java.util.List;

/** A service cannot be added or refreshed, and nothing was changed. One cause on each line. */
public final class TemplateException extends Exception {

  private static final long serialVersionUID = 1;

  public TemplateException(String message) {
    super(message);
  }

  public static void throwIfAny(List<String> errors) throws TemplateException {
    if (!errors.isEmpty()) {
      throw new TemplateException(String.join("\n", errors));
    }
  }
}
