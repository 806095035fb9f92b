import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;

/**
 * Commits rows with the default settings of pgJDBC, until its input has a line. It keeps one
 * connection and retries nothing, so any error ends it.
 */
@SuppressWarnings("DefaultPackage")
public final class PooledApplication {
  private PooledApplication() {}

  public static void main(String[] arguments) throws Exception {
    try (Connection connection = DriverManager.getConnection(arguments[0]);
        PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?)")) {
      connection.setAutoCommit(false);
      System.out.println("connected");
      long commits = 0;
      long longest = 0;
      while (System.in.available() == 0) {
        long begun = System.nanoTime();
        insert.setInt(1, -1);
        insert.executeUpdate();
        connection.commit();
        commits++;
        longest = Math.max(longest, System.nanoTime() - begun);
        Thread.sleep(50);
      }
      System.out.println(commits + " commits, the longest in " + longest / 1_000_000 + " ms");
    }
  }
}
