package applications;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/** Does what python_clients.py does, with a HikariCP pool for each file of settings. */
final class PoolClients {

  /** The rows of the Python clients have lower numbers. */
  private static final AtomicLong ROWS = new AtomicLong(1_000_000);

  @SuppressWarnings("FutureReturnValueIgnored") // The test notices a writer that has stopped.
  public static void main(String[] files) throws IOException, ReflectiveOperationException {
    var threads = Executors.newScheduledThreadPool(2 * files.length);
    Map<String, DataSource> pools = new TreeMap<>();
    for (String file : files) {
      String name = Path.of(file).getFileName().toString();
      var pool = open(file);
      pools.put(name, pool);
      threads.scheduleWithFixedDelay(() -> write(name, pool), 0, 100, TimeUnit.MILLISECONDS);
    }
    while (System.in.read() >= 0) {
      pools.forEach((name, pool) -> threads.execute(() -> await(name, pool)));
    }
    System.exit(0);
  }

  /** It uses reflection because the linter compiles this file without HikariCP. */
  private static DataSource open(String file) throws ReflectiveOperationException {
    Class<?> config = Class.forName("com.zaxxer.hikari.HikariConfig");
    return Class.forName("com.zaxxer.hikari.HikariDataSource")
        .asSubclass(DataSource.class)
        .getConstructor(config)
        .newInstance(config.getConstructor(String.class).newInstance(file));
  }

  private static void write(String name, DataSource pool) {
    long row = ROWS.incrementAndGet();
    try (var connection = pool.getConnection();
        var insert = connection.prepareStatement("INSERT INTO written VALUES (?)")) {
      insert.setLong(1, row);
      insert.execute();
      System.out.println(name + " written " + row);
    } catch (SQLException e) {
      report(name + " failed", e);
    }
  }

  private static void await(String name, DataSource pool) {
    try (var connection = pool.getConnection();
        var statement = connection.createStatement()) {
      String sleep =
          connection.getMetaData().getURL().startsWith("jdbc:postgresql") ? "pg_sleep" : "sleep";
      statement.execute("SELECT " + sleep + "(3600)");
    } catch (SQLException e) {
      report(name + " released", e);
    }
  }

  private static void report(String what, SQLException e) {
    System.out.println(
        (what + " " + e.getSQLState() + " " + e + " " + e.getCause()).replace('\n', ' '));
  }
}
