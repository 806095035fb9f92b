package dev.koi.services.template;

import dev.koi.config.file.DurableFiles;
import dev.koi.config.file.PathOwners;
import dev.koi.services.ServiceUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes a folder for a service's user, also below one whose entries another user can replace. */
final class UserFolder {

  private static final String AS_USER =
      "umask 022 && mkdir -p -m 700 -- \"$1\" && sync -- \"${1%/*}\"";

  /** A folder with entries is not the new one: somebody has given another one its name. */
  private static final String AS_ROOT =
      """
      umask 022
      enter_folder "$1" || exit
      [ -z "$(ls -A)" ] || fail "It was replaced meanwhile."
      chmod 700 . && chown -- "$2" . && sync . ..
      """;

  private UserFolder() {}

  /**
   * Does nothing if it exists.
   *
   * @param user null: the caller
   * @param made gets the new folders that can safely be removed again by their names
   */
  static void make(Path folder, @Nullable String user, Deque<Path> made) throws IOException {
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    PathOwners owners = PathOwners.of(folder);
    if (owners.foreign() == null) {
      DurableFiles.makeFolders(folder, made);
      DurableFiles.setMode(folder, DurableFiles.PRIVATE_FOLDER);
      FileOwner.giveTo(user, folder);
      return;
    }
    // Java cannot make a folder inside one that it holds open, as a shell can in its working
    // directory.
    String owner = Objects.requireNonNullElse(user, "root");
    boolean asUser = ownsFolderAbove(owner, folder);
    String script = asUser ? AS_USER : TemplateCatalog.resource(List.of("common.sh")) + AS_ROOT;
    List<String> command = List.of("/bin/sh", "-c", script, "sh", owners.path().toString(), owner);
    try {
      TemplateCheck.run(
          ServiceUser.named(asUser ? owner : null).process(command, Map.of()),
          Path.of("/"),
          "mkdir");
    } catch (TemplateException e) {
      throw new IOException("Cannot make " + folder + ": " + e.getMessage(), e);
    }
  }

  /** False for root. */
  private static boolean ownsFolderAbove(String user, Path folder) throws IOException {
    Path above = folder;
    while (!Files.exists(above)) {
      above = above.resolveSibling("");
    }
    UserPrincipal principal = ValueChecker.principal(user);
    return !principal.equals(ValueChecker.principal("root"))
        && Files.getOwner(above).equals(principal);
  }
}
