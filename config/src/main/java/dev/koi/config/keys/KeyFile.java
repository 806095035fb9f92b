package dev.koi.config.keys;

import dev.koi.config.file.BoundedFile;
import dev.koi.config.file.DurableFiles;
import dev.koi.config.text.Encodings;
import dev.koi.config.text.LookAlikes;
import dev.koi.wire.seal.KeyRing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a cluster: text, one {@code id base64} a line. The first seals, all open; so a new
 * key is first appended on every node, then moved to the top on every node, and the old one removed
 * last.
 *
 * <p>Directives are written as comments, so that older versions skip them.
 *
 * @param keys at least one, no name twice
 * @param pinnedSecret the {@link #serviceSecret} from before the first rotation; null until then
 * @param rotatingTo the name of the key to which a rotation is under way; null if none is
 */
public record KeyFile(
    List<Key> keys, @Nullable Key pinnedSecret, @Nullable String rotatingTo, SigningKeys signing) {

  static final String SERVICE_SECRET_PURPOSE = "koi service secret";

  static final String DIRECTIVE = ";! ";
  private static final String SERVICE_SECRET = "service-secret";
  static final String ROTATING_TO = "rotating-to";

  private static final int LARGEST_BYTES = 64 * 1024;

  private static final Set<PosixFilePermission> OWNER =
      EnumSet.of(
          PosixFilePermission.OWNER_READ,
          PosixFilePermission.OWNER_WRITE,
          PosixFilePermission.OWNER_EXECUTE);

  public KeyFile {
    keys = List.copyOf(keys);
    if (keys.isEmpty()) {
      throw new IllegalArgumentException("a key file has at least one key");
    }
  }

  /** One that was never rotated. */
  public KeyFile(List<Key> keys) {
    this(keys, null, null, SigningKeys.NONE);
  }

  public KeyRing ring() {
    return KeyRing.of(keys.stream().map(Key::secret).toList(), text());
  }

  /** What the passwords of services are derived from. It stays the same when the key is rotated. */
  public Key serviceSecret() {
    return pinnedSecret == null
        ? new Key(SERVICE_SECRET, ring().derive(SERVICE_SECRET_PURPOSE))
        : pinnedSecret;
  }

  /** The key that seals. */
  public Key sealing() {
    return keys.getFirst();
  }

  /**
   * A new file with one key.
   *
   * @param random {@value Key#LENGTH} bytes from a source that nobody can guess
   */
  public static KeyFile generate(byte[] random, String id) {
    return new KeyFile(List.of(new Key(id, random)));
  }

  /** What {@link #parse} reads. */
  public String text() {
    StringBuilder out = new StringBuilder("; koi: the first key seals, all open\n");
    for (Key key : keys) {
      out.append(key.id())
          .append(' ')
          .append(Base64.getEncoder().encodeToString(key.secret()))
          .append('\n');
    }
    if (pinnedSecret != null) {
      String encoded = Base64.getEncoder().encodeToString(pinnedSecret.secret());
      out.append(DIRECTIVE + SERVICE_SECRET + " ").append(encoded).append('\n');
    }
    if (rotatingTo != null) {
      out.append(DIRECTIVE + ROTATING_TO + " ").append(rotatingTo).append('\n');
    }
    signing.directives().forEach(line -> out.append(DIRECTIVE).append(line).append('\n'));
    return out.toString();
  }

  /** Reads the text of a key file; empty lines and lines that begin with ; or # are skipped. */
  public static KeyFile parse(String text) throws BadKeyFile {
    List<Key> keys = new ArrayList<>();
    Set<String> ids = new HashSet<>();
    Key pinnedSecret = null;
    String rotatingTo = null;
    SigningKeys signing = SigningKeys.NONE;
    int number = 0;
    for (String raw : text.split("\r\n|\n|\r", -1)) {
      number++;
      String line = withPlainSpaces(raw).strip();
      if (line.startsWith(DIRECTIVE + SERVICE_SECRET + " ")) {
        pinnedSecret = parseLine(line.substring(DIRECTIVE.length()), number);
      } else if (line.startsWith(DIRECTIVE + ROTATING_TO + " ")) {
        rotatingTo = line.substring((DIRECTIVE + ROTATING_TO).length()).strip();
      } else if (line.startsWith(DIRECTIVE)) {
        signing = signing.read(line.substring(DIRECTIVE.length()), number);
      }
      if (line.isEmpty() || line.startsWith(";") || line.startsWith("#")) {
        continue;
      }
      Key key = parseLine(line, number);
      if (!ids.add(key.id())) {
        throw new BadKeyFile("line " + number + ": the key " + key.id() + " is there already");
      }
      keys.add(key);
    }
    if (keys.isEmpty()) {
      throw new BadKeyFile(
          "no key in it: expected lines of a name and " + Key.LENGTH + " bytes in base64");
    }
    return ids.contains(rotatingTo)
        ? new KeyFile(keys, pinnedSecret, rotatingTo, signing)
        : new KeyFile(keys, pinnedSecret, null, signing.withNext(null));
  }

  /** Names and keys are ASCII, so a non-breaking or invisible space from a paste can only be a separator. */
  private static String withPlainSpaces(String line) {
    char[] chars = line.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = LookAlikes.isBlank(chars[i]) ? ' ' : chars[i];
    }
    return new String(chars);
  }

  static Key parseLine(String line, int number) throws BadKeyFile {
    if (LookAlikes.find(line) != null) {
      throw new BadKeyFile(
          "line " + number + ": a typographic quote or dash: copy the file itself, not its text");
    }
    String[] words = line.split("\\s+", -1);
    if (words.length != 2 || !Key.isLegal(words[0])) {
      throw new BadKeyFile(
          "line " + number + ": expected a key's name, a blank and the key in base64");
    }
    byte[] secret;
    try {
      secret = Base64.getDecoder().decode(words[1]);
    } catch (IllegalArgumentException _) {
      throw new BadKeyFile("line " + number + ": the key " + words[0] + " is not base64");
    }
    if (secret.length != Key.LENGTH) {
      throw new BadKeyFile(
          "line "
              + number
              + ": the key "
              + words[0]
              + " has "
              + secret.length
              + " bytes, expected "
              + Key.LENGTH);
    }
    return new Key(words[0], secret);
  }

  /** Reads a file, unless others than its owner may do anything with it. */
  public static KeyFile read(Path file) throws IOException {
    try {
      if (!Files.isDirectory(file)) { // chmod would be the wrong advice
        refuseShared(file);
      }
      return parse(Encodings.text(BoundedFile.read(file, LARGEST_BYTES)));
    } catch (NoSuchFileException _) {
      throw new BadKeyFile(file + ": no such file; 'koi key new' makes one");
    } catch (BadKeyFile | BoundedFile.Refused e) {
      throw new BadKeyFile(file + ": " + e.getMessage());
    }
  }

  private static void refuseShared(Path file) throws IOException {
    Set<PosixFilePermission> allowed = Files.getPosixFilePermissions(file);
    if (!OWNER.containsAll(allowed)) {
      throw new BadKeyFile(
          "others than its owner may use it (mode "
              + PosixFilePermissions.toString(allowed)
              + "): chmod 600, and make a new key if they may have read it");
    }
  }

  /** Writes a new file that only its owner may read, from its first byte on; never over another. */
  public void writeNew(Path file) throws IOException {
    var ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    Set<StandardOpenOption> fresh =
        EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (SeekableByteChannel out = Files.newByteChannel(file, fresh, ownerOnly)) {
      ByteBuffer bytes = ByteBuffer.wrap(text().getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
    } catch (FileAlreadyExistsException _) {
      throw new BadKeyFile(file + ": exists already, and a lost key cannot be had back");
    }
    DurableFiles.sync(file);
    DurableFiles.sync(file.toAbsolutePath().resolveSibling(""));
  }
}
