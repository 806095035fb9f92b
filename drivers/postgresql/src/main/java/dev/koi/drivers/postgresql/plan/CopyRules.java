package dev.koi.drivers.postgresql.plan;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.policy.DiskLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/** The port, room and settings of a restored copy that runs beside production. */
public final class CopyRules {
  /** For the WAL of the recovery, and for what that adds to the tables. */
  public static final long HEADROOM_MEGABYTES = 1024;

  /** A recovery is given up this far before the disk would count as nearly full. */
  public static final long MARGIN_MEGABYTES = 256;

  /** What a copy of another major version needs of the service's settings to be read and dumped. */
  public static final List<String> SETTINGS_FOR_ANY_VERSION =
      List.of(
          "shared_preload_libraries",
          "max_connections",
          "max_locks_per_transaction",
          "max_prepared_transactions",
          "timezone");

  /** Debian's further clusters count up from 5433, and one of them may be stopped. */
  private static final long FIRST_PORT = 15432;

  /** Without workers no subscription runs, and no extension's scheduler. */
  private static final String ISOLATION =
      """
      archive_mode=off archive_command= archive_library= max_worker_processes=0
      max_logical_replication_workers=0 primary_conninfo= synchronous_standby_names=
      listen_addresses= ssl=off external_pid_file= autovacuum=off shared_buffers=128MB
      huge_pages=off logging_collector=off log_destination=stderr cluster_name=koi-copy
      """;

  private CopyRules() {}

  /** Each as NAME=VALUE. */
  public static List<String> settings(String folder, long port, String sockets) {
    List<String> settings = new ArrayList<>(Text.words(ISOLATION));
    settings.add("port=" + port);
    settings.add("unix_socket_directories=" + sockets);
    settings.add("hba_file=" + folder + "/pg_hba.conf");
    return settings;
  }

  /**
   * Production's is refused even while it is stopped, since its clients would find the copy.
   *
   * @param wanted 0: any
   */
  public static long port(long wanted, long production, LongPredicate isTaken) {
    if (wanted == 0) {
      return LongStream.iterate(FIRST_PORT, port -> port + 1)
          .filter(port -> port != production && !isTaken.test(port))
          .findFirst()
          .orElseThrow();
    }
    if (wanted == production || isTaken.test(wanted)) {
      throw new Failure(
          "--port: %d is the port of %s."
              .formatted(wanted, wanted == production ? "the service itself" : "another server"));
    }
    return wanted;
  }

  /** The first field of the first row, from an answer with NUL between its fields. */
  public static String firstField(String answer) {
    return Text.before(Text.before(answer, "\n"), "\0").strip();
  }

  /** Whether that field of a drill's query is neither null, nor false, nor a number that is 0. */
  public static boolean confirms(String field) {
    return !field.matches("|f|false|[-+]?(0+\\.?0*|\\.0+)([eE][-+]?\\d+)?");
  }

  /** Whether production's disk would not be nearly full after so much more. */
  public static boolean fits(long megabytes, long freeMegabytes, long totalBytes) {
    return freeMegabytes > megabytes
        && DiskLevel.of((freeMegabytes - megabytes) << 20, totalBytes).hasRoom();
  }
}
