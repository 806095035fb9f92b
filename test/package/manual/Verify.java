import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Prints the start page's note as it is read through each JDBC URL. */
@SuppressWarnings("DefaultPackage")
public final class Verify {

  private Verify() {}

  public static void main(String[] urls) throws SQLException {
    for (String url : urls) {
      try (Connection connection = DriverManager.getConnection(url);
          ResultSet row = connection.createStatement().executeQuery("SELECT note FROM notes")) {
        row.next();
        System.out.println(row.getString(1));
      }
    }
  }
}
