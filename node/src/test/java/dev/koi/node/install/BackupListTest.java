package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Response;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BackupListTest {

  @Test
  void eachLineBelongsToTheRepositoryBeforeIt() throws TemplateException {
    List<String> lines =
        List.of(
            "a warning",
            "KOI_REPOSITORY near",
            "KOI_PROBLEM it is down",
            "KOI_REPOSITORY far",
            "KOI_BACKUP_SET F full 5 7 0/9",
            "KOI_PERIOD 2 3 17",
            "KOI_PERIOD 6 8");
    assertThat(BackupList.parse(lines))
        .containsExactly(
            new BackupsView.Repository("near", "it is down", List.of(), List.of(), 0),
            new BackupsView.Repository(
                "far",
                null,
                List.of(
                    new BackupsView.Period(
                        Instant.ofEpochSecond(2), Instant.ofEpochSecond(3), "17"),
                    new BackupsView.Period(
                        Instant.ofEpochSecond(6), Instant.ofEpochSecond(8), null)),
                List.of(new BackupsView.Backup("F", "full", Instant.ofEpochSecond(5), 7, "0/9")),
                0));
  }

  @Test
  void aLineThatCannotBeParsedIsQuoted() {
    for (String line : List.of("KOI_PERIOD 6 soon", "KOI_BACKUP_SET F full 5")) {
      assertThatThrownBy(() -> BackupList.parse(List.of("KOI_REPOSITORY r", line)))
          .hasMessageEndingWith(line);
    }
    assertThatThrownBy(() -> BackupList.parse(List.of("KOI_PERIOD 6 8")))
        .hasMessageEndingWith("KOI_PERIOD 6 8");
  }

  @Test
  void aLongListKeepsItsNewestBackupsAndFitsIntoAnAnswer()
      throws TemplateException, MalformedResponse {
    List<String> lines = new ArrayList<>(List.of("KOI_REPOSITORY r"));
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      lines.add(
          "KOI_BACKUP_SET 20260314-020000F_%d-%06dI incr %d %d %X/%X"
              .formatted(
                  20260314 + i,
                  random.nextInt(240000),
                  1773476760 + i * 86400 + random.nextInt(3600),
                  random.nextLong(1L << 42),
                  i * 7,
                  random.nextInt()));
    }
    BackupsView view = new BackupsView(1, "default", "a", BackupList.parse(lines));
    assertThat(view.repositories().getFirst().omitted()).isEqualTo(400);
    assertThat(view.repositories().getFirst().backups().getLast().label()).contains("_20261313-");
    String answer = ApiJson.write(Response.done(DefinitionJson.pack(BackupsView.class, view)));
    assertThat(DefinitionJson.read(BackupsView.class, ApiJson.response(answer).message()))
        .isEqualTo(view);
  }
}
