package dev.koi.services.definition;

import dev.koi.config.Configuration;
import dev.koi.config.info.Entries;
import dev.koi.config.info.Entry;
import dev.koi.config.keys.ClusterKey;
import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.keys.SigningKeys;
import dev.koi.core.collect.Bytes;
import dev.koi.services.template.ServiceSecrets;
import dev.koi.wire.api.Bundle;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs definitions and encrypts their secrets, with the {@link SigningKeys}. Under one key, equal
 * definitions give equal bundles.
 */
public final class DefinitionCipher {

  private static final String HMAC = "HmacSHA256";
  private static final int ID_BYTES = 16;
  private static final int REFERENCE_BYTES = 10;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BITS = 128;

  private final byte[] root;

  /** What the services' passwords are derived from. A rotation keeps it. */
  private final byte[] serviceSecret;

  private final List<KnownKey> others;

  /** A key, and the bundles for which its signature counts. */
  private record KnownKey(DefinitionCipher cipher, Predicate<String> accepts) {

    KnownKey(Key key, Predicate<String> accepts) {
      this(new DefinitionCipher(key.secret()), accepts);
    }
  }

  /** With one key. */
  public DefinitionCipher(byte[] key) {
    this(key, key, List.of());
  }

  private DefinitionCipher(byte[] key, byte[] serviceSecret, List<KnownKey> others) {
    this.root = key.clone();
    this.serviceSecret = serviceSecret.clone();
    this.others = others;
  }

  /**
   * With the cluster's key file or password.
   *
   * @throws IOException if the key file cannot be used
   */
  public static DefinitionCipher of(Configuration.Cluster cluster) throws IOException {
    return cluster.keyfile() == null
        ? new DefinitionCipher(ClusterKey.serviceSecret(cluster))
        : of(KeyFile.read(Path.of(cluster.keyfile())));
  }

  static DefinitionCipher of(KeyFile file) {
    SigningKeys keys = file.signing();
    Key signing = Objects.requireNonNullElse(keys.current(), file.serviceSecret());
    List<KnownKey> others = new ArrayList<>();
    Key next = keys.next();
    if (next != null) {
      boolean switched = file.sealing().id().equals(file.rotatingTo());
      others.add(new KnownKey(switched ? signing : next, _ -> true));
      signing = switched ? next : signing;
    }
    keys.former().forEach(old -> others.add(new KnownKey(old.key(), id -> keys.accepts(old, id))));
    return new DefinitionCipher(signing.secret(), file.serviceSecret().secret(), others);
  }

  /** The password that this cluster's nodes derive for a template's secret. */
  String password(String group, String service, String name) {
    return ServiceSecrets.derive(serviceSecret, group, service, name);
  }

  /** The definition with a reference in place of each secret. */
  public Definition hide(Definition plain) {
    return Secrets.replace(
        plain, entry -> Secrets.isReference(entry) ? entry : Entries.with(entry, reference(entry)));
  }

  /** The values of a definition's secrets, by their references under each key. */
  public SortedMap<String, String> secrets(Definition plain) {
    SortedMap<String, String> values = ownSecrets(plain);
    others.forEach(other -> values.putAll(other.cipher().ownSecrets(plain)));
    return values;
  }

  /**
   * The same of a bundle, also if its signature no longer counts: a reference vouches for its
   * value.
   *
   * @throws IOException if the bundle is damaged, or was made with an unknown key
   */
  public SortedMap<String, String> secrets(Bundle bundle) throws IOException {
    return secrets(signer(bundle).cipher().decrypt(bundle));
  }

  private SortedMap<String, String> ownSecrets(Definition plain) {
    SortedMap<String, String> values = new TreeMap<>();
    Secrets.of(plain).forEach(entry -> values.put(reference(entry), Entries.text(entry)));
    return values;
  }

  /** The definition with these values in place of their references. */
  public static Definition resolve(Definition hidden, Map<String, String> values) {
    return Secrets.replace(
        hidden,
        entry ->
            Entries.with(entry, values.getOrDefault(Entries.text(entry), Entries.text(entry))));
  }

  /** The entries whose value is a reference. */
  public static List<Entry> unresolved(Definition definition) {
    return Secrets.of(definition).stream().filter(Secrets::isReference).toList();
  }

  /** What removes the definition's secrets from a message. */
  public static UnaryOperator<String> redactor(Definition plain) {
    return Redaction.ofEntries(Secrets.of(plain));
  }

  /**
   * Signs it, and encrypts its secrets.
   *
   * @throws IllegalArgumentException if it has a reference in place of a secret. It would get the
   *     key and nonce of the definition with that secret, for another plaintext
   */
  public Bundle seal(Definition plain) {
    if (plain.isEmpty()) {
      return Bundle.EMPTY;
    }
    List<Entry> references = unresolved(plain);
    if (!references.isEmpty()) {
      throw new IllegalArgumentException(
          references.getFirst().key() + " holds a reference to a secret, and not its value");
    }
    String text = hide(plain).text();
    String id = id(text);
    ByteArrayOutputStream values = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(values)) {
      for (String value : ownSecrets(plain).values()) {
        Bundle.write(out, value.getBytes(StandardCharsets.UTF_8));
      }
      byte[] sealed =
          values.size() == 0
              ? new byte[0]
              : cipher(Cipher.ENCRYPT_MODE, id).doFinal(values.toByteArray());
      return Bundle.of(id, new Bundle.Content(text, Bytes.wrap(sealed)));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt in memory", e);
    }
  }

  /**
   * The definition with its secrets.
   *
   * @throws IOException if the bundle is damaged, or was made with another key
   */
  public Definition open(Bundle bundle) throws IOException {
    if (bundle.equals(Bundle.EMPTY)) {
      return Definition.EMPTY;
    }
    KnownKey signer = signer(bundle);
    if (!signer.accepts().test(bundle.id())) {
      throw new IOException(
          "the definition was signed with a key that has been rotated. Use a node's present key"
              + " file; after a restore, check what `koi export` prints, and apply it");
    }
    return signer.cipher().decrypt(bundle);
  }

  /** Encrypts a secret that is kept beside the definition. The result is one word. */
  public String sealSecret(String value) {
    String id = secretId(value);
    try {
      byte[] sealed =
          cipher(Cipher.ENCRYPT_MODE, id).doFinal(value.getBytes(StandardCharsets.UTF_8));
      return id + ":" + Base64.getEncoder().encodeToString(sealed);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt in memory", e);
    }
  }

  /**
   * Reads what {@link #sealSecret} wrote, also before a rotation of the key.
   *
   * @throws IOException if it is damaged, or was made with an unknown key
   */
  public String openSecret(String sealed) throws IOException {
    String[] parts = sealed.split(":", 2);
    List<DefinitionCipher> ciphers = new ArrayList<>(List.of(this));
    others.forEach(other -> ciphers.add(other.cipher()));
    Exception last = null;
    for (DefinitionCipher each : ciphers) {
      try {
        byte[] bytes = Base64.getDecoder().decode(parts[parts.length - 1]);
        return new String(
            each.cipher(Cipher.DECRYPT_MODE, parts[0]).doFinal(bytes), StandardCharsets.UTF_8);
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        last = e;
      }
    }
    throw new IOException("it was sealed with another cluster key or password", last);
  }

  private String secretId(String value) {
    return HexFormat.of().formatHex(hmac("secret id", value), 0, ID_BYTES);
  }

  private KnownKey signer(Bundle bundle) throws IOException {
    String text = bundle.text();
    byte[] id = bundle.id().getBytes(StandardCharsets.UTF_8);
    return Stream.concat(Stream.of(new KnownKey(this, _ -> true)), others.stream())
        .filter(key ->
            MessageDigest.isEqual(key.cipher().id(text).getBytes(StandardCharsets.UTF_8), id))
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "the definition was written with another cluster key or password; to sign it"
                    + " again, apply what `koi export --local` prints"));
  }

  private Definition decrypt(Bundle bundle) throws IOException {
    Bundle.Content content = bundle.content();
    Definition hidden = Definition.ofText(content.text());
    if (content.secrets().size() == 0) {
      return complete(hidden);
    }
    Map<String, String> values = new HashMap<>();
    try (DataInputStream in =
        new DataInputStream(
            new ByteArrayInputStream(
                cipher(Cipher.DECRYPT_MODE, bundle.id()).doFinal(content.secrets().toArray())))) {
      while (in.available() > 0) {
        String value = new String(Bundle.read(in), StandardCharsets.UTF_8);
        values.put(reference(value), value);
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("the secrets of the stored definition are damaged", e);
    }
    return complete(resolve(hidden, values));
  }

  /** A reference that stayed would be installed as the password. */
  private static Definition complete(Definition definition) throws IOException {
    List<Entry> missing = unresolved(definition);
    if (!missing.isEmpty()) {
      throw new IOException(
          "the secrets of the definition lack the value of " + missing.getFirst().key());
    }
    return definition;
  }

  /**
   * The definition with references, whatever key made it.
   *
   * @throws IOException if the bundle is damaged
   */
  public static Definition peek(Bundle bundle) throws IOException {
    return Definition.ofText(bundle.text());
  }

  private String id(String text) {
    return HexFormat.of().formatHex(hmac("id", text), 0, ID_BYTES);
  }

  private String reference(Entry entry) {
    return reference(Entries.text(entry));
  }

  private String reference(String value) {
    return "secret:" + HexFormat.of().formatHex(hmac("reference", value), 0, REFERENCE_BYTES);
  }

  /** The id covers every secret by its reference, so a key is never used for two plaintexts. */
  private Cipher cipher(int mode, String id) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(hmac("key", id), "AES"),
        new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
    return cipher;
  }

  /** No password of a service is derived from a text with a NUL, so none equals a result. */
  private byte[] hmac(String purpose, String text) {
    try {
      Mac mac = Mac.getInstance(HMAC);
      mac.init(new SecretKeySpec(root, HMAC));
      return mac.doFinal(("definition\0" + purpose + "\0" + text).getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has " + HMAC, e);
    }
  }
}
