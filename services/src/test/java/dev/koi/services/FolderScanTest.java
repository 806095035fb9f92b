package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.Action;
import dev.koi.core.message.ServiceProblem;
import dev.koi.core.message.ServiceProblem.Impact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FolderScanTest {

  private static final String SCRIPT = "#!/bin/sh\n";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"not executable", "a dangling symbolic link", "a directory"})
  void aDemoteThatCannotBeRunIsNamedAndIsNotAbsent(String cause) throws IOException {
    write("vip/promote", SCRIPT, true);
    Path demote = folder.resolve("vip/demote");
    switch (cause) {
      case "not executable" -> write("vip/demote", SCRIPT, false);
      case "a directory" -> Files.createDirectory(demote);
      default -> Files.createSymbolicLink(demote, folder.resolve("nowhere"));
    }
    FolderScan scan = FolderScan.of(folder);
    assertThat(scan.services().getFirst().scripts())
        .containsOnlyKeys(Action.PROMOTE, Action.DEMOTE);
    assertThat(scan.problems())
        .extracting(ServiceProblem::impact)
        .containsExactly(Impact.CANNOT_DEMOTE);
    assertThat(texts().getFirst()).startsWith(demote + " cannot be run: it is " + cause);
  }

  @Test
  void withoutADemoteItIsTheStopThatDemotes() throws IOException {
    write("db/promote", SCRIPT, true);
    write("db/stop", SCRIPT, false);
    FolderScan scan = FolderScan.of(folder);
    assertThat(scan.services().getFirst().scripts()).containsKey(Action.STOP);
    assertThat(scan.problems())
        .extracting(ServiceProblem::impact)
        .containsExactly(Impact.CANNOT_DEMOTE);
  }

  @Test
  void whereNothingCanBePromotedFilesWithoutTheBitAreAbsentAndNamed() throws IOException {
    for (String name : List.of("db/promote", "db/demote", "db/stop", "single")) {
      write(name, SCRIPT, false);
    }
    FolderScan scan = FolderScan.of(folder);
    assertThat(scan.services()).singleElement().satisfies(db -> assertThat(db.scripts()).isEmpty());
    assertThat(texts())
        .hasSize(4)
        .allMatch(text -> text.endsWith("is ignored: it is not executable"));
  }

  @ParameterizedTest
  @CsvSource({
    "postgres.sh, postgres.sh",
    "pg-9.6/start, pg-9.6",
    "db/demote.sh, db/demote.sh",
  })
  void whatLooksLikeAServiceAndIsIgnoredIsAProblem(String file, String named) throws IOException {
    write(file, SCRIPT, true);
    assertThat(texts())
        .singleElement()
        .asString()
        .startsWith(folder.resolve(named) + " is ignored");
  }

  @Test
  void documentsAndBackupsAreNoProblem() throws IOException {
    for (String name : List.of("README", "README.md", "db.conf")) {
      write(name, "text\n", false);
    }
    for (String name : List.of("db~", "#db#", ".git/start", "db.bak/start", "db.dpkg-old")) {
      write(name, SCRIPT, true);
    }
    assertThat(texts()).isEmpty();
    assertThat(FolderScan.of(folder).notes()).hasSize(8);
  }

  @ParameterizedTest
  @CsvSource({
    "'#!/bin/sh<CR>', CRLF",
    "'#!/bin/sh -e<CR>', CRLF",
    "'#!/usr/bin/env python3<CR>', CRLF",
    "echo hello<CR>, CRLF",
    "<BOM>#!/bin/sh, byte order mark",
    "'#!/no/such/shell', interpreter /no/such/shell is missing",
  })
  void aFirstLineThatCannotWorkIsNamedWithItsCause(String line, String cause) throws IOException {
    write("db/start", line.replace("<CR>", "\r").replace("<BOM>", "\uFEFF") + "\n", true);
    assertThat(texts()).singleElement().asString().contains("db/start cannot be run", cause);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "echo no first line\n", "#! /bin/sh -e\n", "#!/usr/bin/env -S perl\r\n"})
  void aFirstLineThatWorksIsNoProblem(String text) throws IOException {
    write("db/start", text, true);
    assertThat(texts()).isEmpty();
  }

  private List<String> texts() throws IOException {
    return FolderScan.of(folder).problems().stream().map(ServiceProblem::text).toList();
  }

  private void write(String name, String text, boolean executable) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
    Files.setPosixFilePermissions(
        file, PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
  }
}
