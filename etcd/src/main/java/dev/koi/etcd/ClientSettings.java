package dev.koi.etcd;

import dev.koi.config.EtcdConfig;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.node.log.Words;
import dev.koi.node.real.SystemTrust;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The configuration with what its files held at one moment.
 *
 * @param texts by file
 * @param errors by file: why it has no text
 * @param trust null if it is not needed, or cannot be read
 * @param trustError why it cannot
 */
record ClientSettings(
    EtcdConfig config,
    Map<Path, String> texts,
    Map<Path, String> errors,
    @Nullable SystemTrust trust,
    String trustError) {

  /** It blocks. */
  static ClientSettings read(EtcdConfig config) {
    Map<Path, String> texts = new HashMap<>();
    Map<Path, String> errors = new HashMap<>();
    config
        .credentials()
        .files()
        .forEach((key, file) -> {
          try {
            texts.put(file, EtcdConfig.Credentials.read(file));
          } catch (IOException e) {
            errors.put(file, key + ": " + Words.of(e));
          }
        });
    boolean needsTrust = config.usesTls() && config.credentials().tlsCa() == null;
    try {
      return new ClientSettings(config, texts, errors, needsTrust ? SystemTrust.read() : null, "");
    } catch (IOException e) {
      String error = "the system's certificate authorities cannot be read: " + Words.of(e);
      return new ClientSettings(config, texts, errors, null, error);
    }
  }

  SystemTrust systemTrust() throws UnusableSettings {
    if (trust == null) {
      throw new UnusableSettings(Cause.TLS, trustError);
    }
    return trust;
  }

  String text(String file, Cause otherwise) throws UnusableSettings {
    String text = texts.get(Path.of(file));
    if (text == null) {
      throw new UnusableSettings(otherwise, errors.getOrDefault(Path.of(file), file));
    }
    return text;
  }

  /** Without the texts, which are secret. */
  @Override
  public String toString() {
    return config.toString();
  }
}
