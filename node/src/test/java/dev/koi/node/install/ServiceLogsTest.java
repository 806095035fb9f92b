package dev.koi.node.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.LogQuery;
import dev.koi.wire.api.LogsView;
import dev.koi.wire.api.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceLogsTest {
  private static final Path GUARD = Path.of("../build/koi-guard").toAbsolutePath();
  private static final String OLD = "2020-01-01 00:00:00 UTC ";

  private final Path folder;
  private final Path log;
  private Duration limit = Duration.ofHours(1);

  ServiceLogsTest(@TempDir Path folder) {
    this.folder = folder;
    this.log = folder.resolve("server.log");
  }

  private LogsView read(@Nullable String user, long since) throws Exception {
    ServiceOptions options =
        new ServiceOptions(
            new ServiceType.Scripts(),
            user,
            Map.of("REDIS_DATA", folder.toString()),
            null,
            Map.of(),
            null,
            1,
            1,
            null,
            List.of());
    ServiceSpec service =
        new ServiceSpec(new ServiceName("redis"), null, false, folder.toString(), Map.of(), false)
            .with(options);
    LogQuery query = new LogQuery(null, null, LogQuery.MAX_LINES, since, 0, false);
    Response answer =
        new ServiceLogs("a", query, false, limit, user == null ? null : GUARD)
            .read(List.of(service), folder.resolve("a.log"));
    assertThat(answer.message()).hasSizeLessThanOrEqualTo(45_000);
    return DefinitionJson.read(LogsView.class, answer.message());
  }

  private List<String> texts(long since) throws Exception {
    return read(null, since).lines().stream().map(LogsView.Line::text).toList();
  }

  @Test
  void readsOnlyWhatTheServicesUserMayRead() throws Exception {
    assumeTrue("root".equals(System.getProperty("user.name")), "needs root");
    assumeTrue(Files.exists(GUARD), "koi-guard is not built");
    Path target = Files.writeString(folder.resolve("target"), "private\n");
    Files.createSymbolicLink(log, target);
    Files.setAttribute(folder, "unix:mode", 0755);
    Files.setAttribute(target, "unix:mode", 0644);
    assertThat(read("nobody", 0).lines()).hasSize(1);
    Files.setAttribute(target, "unix:mode", 0640);
    LogsView view = read("nobody", 0);
    assertThat(view.lines()).isEmpty();
    assertThat(view.warnings()).anyMatch(text -> text.startsWith("cannot read " + log));
  }

  @Test
  void doesNotOpenAFifo() throws Exception {
    assertThat(new ProcessBuilder("mkfifo", log.toString(), log + ".1").start().waitFor()).isZero();
    assertThat(read(null, 0).warnings()).noneMatch(text -> text.startsWith("cannot read"));
  }

  @Test
  void readsAcrossARotation() throws Exception {
    Files.writeString(Path.of(log + ".1"), OLD + "before\n");
    assertThat(texts(0)).containsExactly(OLD + "before");
    Files.writeString(log, OLD + "after\n");
    assertThat(texts(0)).containsExactly(OLD + "before", OLD + "after");
  }

  @Test
  void aLastErrorWithoutATimeIsAsRecentAsItsFile() throws Exception {
    Files.writeString(log, OLD + "bye\nFATAL CONFIG FILE ERROR\n");
    assertThat(texts(Files.getLastModifiedTime(log).toMillis() - 60_000))
        .containsExactly("FATAL CONFIG FILE ERROR");
  }

  @Test
  void aCarriageReturnBeginsNoLine() throws Exception {
    Files.writeString(log, OLD + "user x\r" + OLD + "forged\n");
    assertThat(texts(0)).hasSize(1);
  }

  @Test
  void aLongLogIsCutToItsLatestLines() throws Exception {
    byte[] noise = new byte[400_000];
    new Random(1).nextBytes(noise);
    Files.writeString(
        log, HexFormat.of().formatHex(noise).replaceAll(".{4000}", "$0\n") + "last\n");
    LogsView view = read(null, 0);
    assertThat(view.lines()).allMatch(line -> line.text().length() <= 2_003);
    assertThat(view.lines().getLast().text()).isEqualTo("last");
    assertThat(view.warnings().getFirst()).startsWith("older lines are left out");
  }

  @Test
  void startsNoProgramAfterItsTimeLimit() throws Exception {
    Files.writeString(log, "unread\n");
    limit = Duration.ZERO;
    LogsView view = read(null, 0);
    assertThat(view.lines()).isEmpty();
    assertThat(view.warnings()).contains("no time was left to read the list of log files");
  }
}
