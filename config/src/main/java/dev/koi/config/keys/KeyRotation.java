package dev.koi.config.keys;

import dev.koi.wire.seal.KeyRing;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The three steps of a rotation, on one node's key file. Each is done on all nodes before the next
 * begins, and changes nothing when it is repeated, also after a later step.
 */
public final class KeyRotation {

  /** The steps as a request names them. {@code show} asks for the key of an unfinished rotation. */
  public static final String SHOW = "show";

  public static final String ACCEPT = "accept";
  public static final String SEAL = "seal";
  public static final String DROP = "drop";

  private KeyRotation() {}

  /**
   * What a rotation brings.
   *
   * @param signs whether the definition gets a new key too, which follows from this one
   */
  public record NewKey(Key key, boolean signs) {

    private static final String SIGNS = " signs";

    /**
     * Reads a {@link #line}. An older koi refuses one that signs, and so cannot resume with half of
     * it.
     */
    public static NewKey parse(String line) throws BadKeyFile {
      boolean signs = line.endsWith(SIGNS);
      String key = signs ? line.substring(0, line.length() - SIGNS.length()) : line;
      return new NewKey(KeyFile.parse(key).sealing(), signs);
    }

    public String line() {
      return KeyRotation.line(key) + (signs ? SIGNS : "");
    }

    private @Nullable Key signingKey() {
      return signs
          ? new Key(SigningKeys.NEXT, new KeyFile(List.of(key)).ring().derive("koi definition key"))
          : null;
    }
  }

  /** The node accepts datagrams and definitions under the new key too. */
  public static KeyFile accept(KeyFile file, NewKey next) throws BadKeyFile {
    Key key = next.key();
    if (file.rotatingTo() != null && !file.rotatingTo().equals(key.id())) {
      throw new BadKeyFile("a rotation to another key, " + file.rotatingTo() + ", is under way");
    }
    if (file.keys().contains(key)) {
      return file;
    }
    if (find(file, key.id()) != null) {
      throw new BadKeyFile("it has another key named " + key.id());
    }
    List<Key> keys = new ArrayList<>(file.keys());
    keys.add(key);
    return new KeyFile(
        keys, file.serviceSecret(), key.id(), file.signing().withNext(next.signingKey()));
  }

  /** The node sends and signs under the new key. */
  public static KeyFile seal(KeyFile file, String id) throws BadKeyFile {
    if (file.sealing().id().equals(id)) {
      return file;
    }
    Key key = pending(file);
    if (key == null || !key.id().equals(id)) {
      throw new BadKeyFile("it has not accepted the key " + id);
    }
    List<Key> keys = new ArrayList<>(file.keys());
    keys.remove(key);
    keys.addFirst(key);
    return new KeyFile(keys, file.pinnedSecret(), id, file.signing());
  }

  /**
   * The node forgets all other cluster keys.
   *
   * @param stored the bundles of the definition's revisions, which stay valid
   */
  public static KeyFile drop(KeyFile file, String id, List<String> stored) throws BadKeyFile {
    if (!file.sealing().id().equals(id)) {
      throw new BadKeyFile("it does not send with the key " + id);
    }
    // The keys of a later rotation stay.
    return id.equals(file.rotatingTo())
        ? new KeyFile(
            List.of(file.sealing()),
            file.pinnedSecret(),
            null,
            file.signing().rotated(file.serviceSecret(), stored))
        : file;
  }

  /** The new key of an unfinished rotation; null if there is none. */
  public static @Nullable Key pending(KeyFile file) {
    return find(file, file.rotatingTo());
  }

  /** Whether the ring's key file is in the middle of a rotation. */
  public static boolean isUnderWay(KeyRing ring) {
    String text = ring.keyFile();
    return text != null && text.contains(KeyFile.DIRECTIVE + KeyFile.ROTATING_TO + " ");
  }

  /** A key as a line of a key file, which {@link KeyFile#parse} reads. */
  public static String line(Key key) {
    return key.id() + " " + Base64.getEncoder().encodeToString(key.secret());
  }

  private static @Nullable Key find(KeyFile file, @Nullable String id) {
    return file.keys().stream().filter(key -> key.id().equals(id)).findFirst().orElse(null);
  }
}
