package dev.koi.config;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.name.GroupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mistypes a typical koi.conf, and judges each result as a reload does. */
class SlipPropertiesTest {

  private static final String FILE =
      """
      # Managed by Ansible
      node {
        name a
        runner true
      }
      cluster {
        transport "10.0.0.1, 10.0.0.2, 10.0.0.3"
        electors "a, b, c"
        keyfile /etc/koi/key
      }
      service {
        promote_timeout 30s
      }
      time {
        status_interval 500ms
        lease_soft 900ms
      }
      group web {
        folder HOME/web
        prefer b
      }
      #include "more.conf"
      group db {
        folder HOME/db
        runners "a, b"
        class crash-only
        failback after 5m
      }
      """;
  private static final String KEYS = "aehmst01 \n;#=:{}\"";
  private static final int TRIES = Boolean.getBoolean("koi.quick") ? 1000 : 30_000;

  @TempDir Path home;

  @Test
  void aRefusedReloadDoesNotCallTheSlipIgnored() throws IOException {
    String good =
        FILE.substring(0, FILE.indexOf("group web")).replace("lease_soft 900ms", "profile normal");
    Review before = requireNonNull(load(good).stated()).review();
    Review after = requireNonNull(load(good.replace("profile", "profle")).stated()).review();
    assertThat(before.objectionsTo(after))
        .extracting(Problem::text)
        .containsExactly("unknown key 'time.profle'; did you mean time.profile?");
  }

  @Test
  void aSingleCharacterSlipIsRefusedOrChangesOnlyTheValueItHits() throws IOException {
    Files.createDirectories(home.resolve("web/nginx"));
    Files.createDirectories(home.resolve("db/postgresql"));
    Files.writeString(home.resolve("more.conf"), "group mail { }\n");
    Loaded good = load(FILE);
    Stated before = requireNonNull(good.stated());
    Map<GroupName, GroupConfig> groups = requireNonNull(good.configuration()).groups().sections();
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < TRIES; i++) {
      int at = random.nextInt(FILE.length());
      String typed = random.nextInt(3) == 0 ? "" : "" + KEYS.charAt(random.nextInt(KEYS.length()));
      String text = FILE.substring(0, at) + typed + FILE.substring(at + random.nextInt(2));
      if (commentsOut(at, typed) || FILE.substring(Math.max(0, at - 4), at).endsWith("HOME")) {
        continue;
      }
      Loaded loaded = load(text);
      Stated after = loaded.stated();
      if (after == null
          || !before.review().objectionsTo(after.review()).isEmpty()
          || before.review().misspeltGroup(after.review(), _ -> true, groups::containsKey)
              != null) {
        refused++;
        continue;
      }
      Configuration next = requireNonNull(loaded.configuration());
      assertThat(next.groups().sections().keySet()).as(text).isEqualTo(groups.keySet());
      next.groups()
          .sections()
          .forEach((name, group) -> {
            GroupConfig was = requireNonNull(groups.get(name));
            assertThat(Path.of(group.folder())).as(text).isEqualTo(Path.of(was.folder()));
            assertThat(group.lease().kind()).as(text).isEqualTo(was.lease().kind());
            assertThat(was.runners()).as(text).containsAll(group.runners());
            assertThat(group.runners().isEmpty()).as(text).isEqualTo(was.runners().isEmpty());
          });
      assertThat(next.service().promoteTimeout().toMillis()).as(text).isGreaterThanOrEqualTo(100);
      assertThat(next.time().statusInterval().toMinutes()).as(text).isLessThan(11);
      assertThat(next.time().lease().soft().toMinutes()).as(text).isZero();
      if (!isInValue(at)) {
        assertThat(before.changesTo(after)).as(text).isEmpty();
      }
    }
    assertThat(refused).isGreaterThan(TRIES / 2);
  }

  /** To put a comment sign before a setting is the usual way to remove it. */
  private static boolean commentsOut(int at, String typed) {
    int line = FILE.lastIndexOf('\n', at - 1) + 1;
    boolean first = FILE.substring(line, at).matches("[ #]*") && List.of(";", "#").contains(typed);
    return first || (FILE.charAt(at) == '\n' && typed.equals(";"));
  }

  private static boolean isInValue(int at) {
    int line = FILE.lastIndexOf('\n', at - 1) + 1;
    return FILE.substring(line, at).matches("  \\w+.*") && FILE.indexOf(' ', line + 2) <= at;
  }

  private Loaded load(String text) throws IOException {
    Path file = Files.writeString(home.resolve("koi.conf"), text.replace("HOME", home.toString()));
    return Loader.load(List.of(file));
  }
}
