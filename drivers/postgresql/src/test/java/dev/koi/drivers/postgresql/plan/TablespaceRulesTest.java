package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.drivers.postgresql.facts.NewTablespace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TablespaceRulesTest {
  private static final String RECORD =
      "rmgr: Tablespace  len (rec/tot):     42/    42, tx:        735, lsn: 0/03000028,"
          + " prev 0/02000110, desc: ";

  @ParameterizedTest
  @CsvSource({
    "/ssd, false, UNUSED, allowed",
    "/ssd, false, IN_USE, overwrite the files there",
    "/ssd, true, IN_USE, overwrite the files there",
    "/ssd, true, UNUSED, write outside",
    "/ssd, false, MISSING, on every node",
    "'', true, MISSING, allowed"
  })
  void onlyAFolderThatNobodyElseNeedsMayBeFilled(
      String folder, boolean besideService, TablespaceRules.Folder state, String verdict) {
    assertThat(
            TablespaceRules.objection(new NewTablespace(1, folder), besideService, state)
                .orElse("allowed"))
        .contains(verdict);
  }

  @Test
  void creationsAreReadUpToTheEndOfTheWal() {
    assertThat(
            NewTablespace.ofWalDump(
                RECORD + "CREATE 16384 \"/a \"b\"\"\n" + RECORD + "DROP 16384",
                "pg_waldump: error: error in WAL record at 0/3000060: invalid record length"))
        .containsExactly(new NewTablespace(0x3000028, "/a \"b\""));
  }

  @Test
  void whatCannotBeReadIsNoProofThatThereIsNone() {
    assertThatThrownBy(() -> NewTablespace.ofWalDump("", "pg_waldump: error: could not open file"))
        .hasMessageContaining("could not open file");
    assertThatThrownBy(() -> NewTablespace.ofWalDump(RECORD + "CREATE 1 \"/two\nlines\"", ""))
        .hasMessageContaining("/two");
  }
}
