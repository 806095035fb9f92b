package dev.koi.drivers.mariadb.facts;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProgramErrorsTest {
  @Test
  void namesAndWarningsAreNoErrors() {
    String output =
        """
        [01] 2026-03-14 02:00:01 Copying ./app/failed_jobs.ibd to /backups/error/failed.ibd
        app.error OK
        2026-03-14  2:00:01 0 [Warning] mariadb-backup: io_uring_queue_init() failed
        [01] 2026-03-14 02:00:02 Error: cannot read the page
        [00] 2026-03-14 02:00:02 failed to copy datafile.
        """;
    assertThat(ProgramErrors.newToolLog().addAll(output).cause())
        .isEqualTo("Error: cannot read the page");
  }
}
