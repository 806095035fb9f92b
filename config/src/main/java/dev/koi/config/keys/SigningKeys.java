package dev.koi.config.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the cluster definition in a key file.
 *
 * @param current null until a rotation has replaced it: the {@link KeyFile#serviceSecret} signs
 * @param next that of an unfinished rotation
 * @param former newest first
 */
public record SigningKeys(@Nullable Key current, @Nullable Key next, List<Former> former) {

  public static final SigningKeys NONE = new SigningKeys(null, null, List.of());

  static final String CURRENT = "definition-key";
  static final String NEXT = "next-definition-key";
  static final String FORMER = "former-definition-key";

  /** So many keys are kept without a revision, for the secrets in older backups. */
  private static final int MIN_KEPT = 16;

  /** A replaced key, with the bundles that were stored by then and that no older key lists. */
  public record Former(Key key, List<String> bundles) {

    public Former {
      bundles = List.copyOf(bundles);
    }
  }

  public SigningKeys {
    former = List.copyOf(former);
  }

  /**
   * Whether the signature of a former key counts for this bundle. A key signs before the previous
   * one is dropped, so its first bundles may be listed with that one.
   */
  public boolean accepts(Former signer, String bundle) {
    return former.stream()
        .skip(former.indexOf(signer))
        .limit(2)
        .anyMatch(each -> each.bundles().contains(bundle));
  }

  SigningKeys withNext(@Nullable Key key) {
    return new SigningKeys(current, key, former);
  }

  /**
   * The next key replaces the current one. An older key gains no bundle, or it could sign again.
   *
   * @param stored the bundles of the revisions that the store keeps
   */
  SigningKeys rotated(Key serviceSecret, List<String> stored) {
    if (next == null) {
      return this;
    }
    List<String> own = new ArrayList<>(stored);
    List<Former> kept = new ArrayList<>();
    for (Former older : former) {
      own.removeAll(older.bundles());
      if (kept.size() + 1 < MIN_KEPT || stored.stream().anyMatch(id -> accepts(older, id))) {
        kept.add(older);
      }
    }
    Key replaced = Objects.requireNonNullElse(current, serviceSecret);
    kept.addFirst(new Former(new Key(FORMER, replaced.secret()), own));
    return new SigningKeys(new Key(CURRENT, next.secret()), null, kept);
  }

  /** With what this directive of a key file says; the same if it is about something else. */
  SigningKeys read(String directive, int line) throws BadKeyFile {
    List<String> words = List.of(directive.split("\\s+", -1));
    if (!List.of(CURRENT, NEXT, FORMER).contains(words.getFirst())) {
      return this;
    }
    Key key =
        KeyFile.parseLine(String.join(" ", words.subList(0, Math.min(2, words.size()))), line);
    if (!key.id().equals(FORMER)) {
      return key.id().equals(NEXT) ? withNext(key) : new SigningKeys(key, next, former);
    }
    List<Former> more = new ArrayList<>(former);
    more.add(new Former(key, words.subList(2, words.size())));
    return new SigningKeys(current, next, more);
  }

  /** What {@link #read} takes. */
  List<String> directives() {
    return Stream.concat(
            Stream.concat(Stream.ofNullable(current), Stream.ofNullable(next))
                .map(KeyRotation::line),
            former.stream()
                .map(old ->
                    (KeyRotation.line(old.key()) + " " + String.join(" ", old.bundles())).strip()))
        .toList();
  }
}
