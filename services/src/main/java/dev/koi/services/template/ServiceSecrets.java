package dev.koi.services.template;

import dev.koi.config.Configuration;
import dev.koi.config.file.BoundedFile;
import dev.koi.config.keys.ClusterKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A service's passwords. Every node derives the same ones, so nobody has to copy them. */
public final class ServiceSecrets {

  private static final String ALGORITHM = "HmacSHA256";
  private static final int MAX_FILE_BYTES = 512;

  private ServiceSecrets() {}

  /** Nodes of different releases must agree on the result, so this derivation never changes. */
  public static String derive(byte[] root, String group, String service, String name) {
    return hmac(root, String.join("/", group, service, name));
  }

  static Map<String, String> derive(
      Configuration.Cluster cluster, String group, String service, List<String> names)
      throws IOException {
    Map<String, String> secrets = new LinkedHashMap<>();
    if (!names.isEmpty()) {
      byte[] root = ClusterKey.serviceSecret(cluster);
      for (String name : names) {
        secrets.put(name, derive(root, group, service, name));
      }
    }
    return secrets;
  }

  /** Reads one file for each name. */
  static Map<String, String> read(Path folder, List<String> names)
      throws IOException, TemplateException {
    Map<String, String> secrets = new LinkedHashMap<>();
    for (String name : names) {
      Path file = folder.resolve(name);
      String text;
      try {
        text = new String(BoundedFile.read(file, MAX_FILE_BYTES), StandardCharsets.UTF_8).strip();
      } catch (BoundedFile.Refused e) {
        throw new TemplateException(file + ": " + e.getMessage());
      }
      if (!text.matches("[A-Za-z0-9+/=_.-]{12,}")) {
        throw new TemplateException(
            file + ": expected one line of at least 12 letters, digits or + / = _ . -");
      }
      secrets.put(name, text);
    }
    return secrets;
  }

  /** Eight digits by which an administrator can compare the secrets of two nodes. */
  static String fingerprint(Map<String, String> secrets) {
    byte[] all = String.join("\n", secrets.values()).getBytes(StandardCharsets.UTF_8);
    return hmac(all, "fingerprint").substring(0, 8);
  }

  private static String hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      return HexFormat.of().formatHex(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has " + ALGORITHM, e);
    }
  }
}
