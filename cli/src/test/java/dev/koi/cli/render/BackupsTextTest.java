package dev.koi.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.BackupsView;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupsTextTest {

  @Test
  void labelsAndTimesCanBeCopiedIntoARestore() {
    Instant ended = Instant.parse("2026-03-14T02:00:09Z");
    var backup =
        new BackupsView.Backup(
            "20260308-020001F_20260314-020001I", "incr", ended, 12L << 30, "1F/A0000028");
    var period = new BackupsView.Period(ended.plusSeconds(1), ended.plusSeconds(3600), null);
    var old = new BackupsView.Period(ended.minusSeconds(9), ended.minusSeconds(5), "17");
    List<BackupsView.Repository> repositories =
        List.of(
            new BackupsView.Repository("repo1", null, List.of(old, period), List.of(backup), 2),
            new BackupsView.Repository("repo2", "it is down", List.of(), List.of(), 0),
            new BackupsView.Repository("repo3", null, List.of(), List.of(), 0));
    assertThat(
            BackupsText.of(
                new BackupsView(1, "default", "a", repositories),
                Look.plain(ended),
                ZoneOffset.ofHours(1)))
        .isEqualTo(
            """
            The backups of default, as a sees them:

            repo1 can restore from 2026-03-14 03:00:00+01 to 2026-03-14 03:00:04+01 \
            (version 17, by `koi replica copy`)
            repo1 can restore from 2026-03-14 03:00:10+01 to 2026-03-14 04:00:09+01
            BACKUP                             TYPE  ENDED                   SIZE   POSITION
            20260308-020001F_20260314-020001I  incr  2026-03-14 03:00:09+01  12 GB  1F/A0000028
            Not shown: 2 older backups.

            repo2 fails on a: it is down

            repo3 has no backup. `koi replica backup` takes one.
            """);
  }
}
