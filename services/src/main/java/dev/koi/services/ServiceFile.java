package dev.koi.services;

import dev.koi.core.collect.Bytes;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file of a service of the cluster definition.
 *
 * @param content of a link, where it points
 * @param secret only the service's user may read it, and no output shows it
 */
public record ServiceFile(Type type, Bytes content, boolean secret) {

  public static final int MAX_BYTES = 256 * 1024;

  private static final Pattern PART = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.@+=,-]{0,99}");
  private static final int MAX_DEPTH = 5;
  private static final String PRIVATE = "-private";

  /** What it is. */
  public enum Type {
    DATA,
    SCRIPT,
    LINK,
  }

  public static ServiceFile text(String text, boolean secret) {
    return new ServiceFile(Type.DATA, Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)), secret);
  }

  public static ServiceFile link(String target) {
    return new ServiceFile(Type.LINK, text(target, false).content, false);
  }

  /**
   * Reads a file; one that others may not read is a secret.
   *
   * @return null if there is none
   * @throws IOException if it is larger than the limit, or neither a file nor a link
   */
  public static @Nullable ServiceFile read(Path path, LinkOption... links) throws IOException {
    if (links.length > 0 && Files.isSymbolicLink(path)) {
      return link(Files.readSymbolicLink(path).toString());
    }
    if (Files.notExists(path)) {
      return null;
    }
    if (!Files.isRegularFile(path)) {
      throw new IOException(path + " is not a regular file");
    }
    if (Files.size(path) > MAX_BYTES) {
      throw new IOException(
          "%s has %d bytes, and the limit for one file is %d"
              .formatted(path, Files.size(path), MAX_BYTES));
    }
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
    return new ServiceFile(
        mode.contains(PosixFilePermission.OWNER_EXECUTE) ? Type.SCRIPT : Type.DATA,
        Bytes.wrap(Files.readAllBytes(path)),
        !mode.contains(PosixFilePermission.OTHERS_READ));
  }

  /** Whether a file can have this name below a service's folder, which it then cannot leave. */
  public static boolean isLegalName(String name) {
    String[] parts = name.split("/", -1);
    return parts.length <= MAX_DEPTH && Stream.of(parts).allMatch(PART.asMatchPredicate());
  }

  /** Whether it may be run or loaded by a script, so that a change needs a restart. */
  public boolean isCode(String name) {
    return type != Type.DATA || FolderScan.SCRIPT_SUFFIXES.stream().anyMatch(name::endsWith);
  }

  /** The content as text; null if it is not printable UTF-8. */
  public @Nullable String asText() {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(content.view()).toString();
      return text.chars().anyMatch(c -> Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0)
          ? null
          : text;
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  /** Of its type, mode and content. */
  public String hash() {
    String kind = type.name().toLowerCase(Locale.ROOT) + (secret ? PRIVATE : "");
    return kind + ":" + TemplateStamp.hash(content.toArray());
  }

  /** The part of a {@link #hash} that does not depend on the file's mode. */
  static String contentOf(String hash) {
    return hash.substring(hash.indexOf(':') + 1);
  }

  static boolean isHashOfSecret(String hash) {
    return hash.contains(PRIVATE + ":");
  }

  /**
   * The hash of what is at this path; empty if nothing is, or nothing that could be such a file.
   */
  public static String hashAt(Path path) throws IOException {
    boolean readable =
        Files.isSymbolicLink(path) || (Files.isRegularFile(path) && Files.size(path) <= MAX_BYTES);
    ServiceFile file = readable ? read(path, LinkOption.NOFOLLOW_LINKS) : null;
    return file == null ? "" : file.hash();
  }
}
