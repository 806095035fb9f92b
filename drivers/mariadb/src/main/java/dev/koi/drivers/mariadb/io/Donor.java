package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.mariadb.facts.Session;
import dev.koi.drivers.mariadb.plan.Identities;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The master's side of {@link Cloner}. */
public record Donor(Instance db) {
  private static final Pattern REQUEST =
      Pattern.compile(Pattern.quote(Cloner.REQUEST) + "([0-9a-f]{24}) ([^' ]+)'");

  /** Begins a copy for each node that asks. */
  public void serve(Connection connection, List<Session> sessions) {
    for (Session session : sessions) {
      Matcher request = REQUEST.matcher(session.statement());
      if (session.user().equals(Identities.SHARED_ACCOUNT)
          && !session.command().equals("Killed")
          && request.matches()) {
        connection.end(session);
        db.inBackground(
            "The copy for " + request.group(2) + " (" + session.id() + ")",
            own -> new Donor(own).send(request.group(2), request.group(1), session.id()));
      }
    }
  }

  private void send(String host, String nonce, long number) {
    SealedStream stream = new SealedStream(db.secret(), nonce);
    Path folder = new DataDirectory(db).emptyFolder("send-" + number);
    try (Socket socket = new Socket()) {
      // The standby waits only a second for it, and a busy machine needs longer to load the cipher.
      ByteArrayOutputStream greeting = new ByteArrayOutputStream();
      stream.send(greeting, SealedStream.Kind.DATA, new byte[0], 0);
      socket.setKeepAlive(true);
      socket.connect(new InetSocketAddress(host, db.port()), 10_000);
      OutputStream out = socket.getOutputStream();
      greeting.writeTo(out);
      byte[] error = stream(stream, out, folder).getBytes(UTF_8);
      stream.send(
          out,
          error.length == 0 ? SealedStream.Kind.END : SealedStream.Kind.FAILED,
          error,
          error.length);
    } catch (IOException e) {
      throw new Failure(
          "Cannot send to port " + db.port() + " of " + host + ": " + e.getMessage(), e);
    } finally {
      Disk.deleteTree(folder);
    }
  }

  /** Returns the error, or nothing. */
  private String stream(SealedStream stream, OutputStream out, Path folder) throws IOException {
    Path log = folder.resolve("log");
    Process tool;
    try {
      tool =
          new BackupTool(db)
              .backup(folder)
              .add("--stream=xbstream", "--tmpdir=" + folder)
              .startStreaming(log);
    } catch (Failure e) {
      return e.text();
    }
    try (InputStream in = tool.getInputStream()) {
      stream.sendAll(in, out);
      return Command.exitCode(tool) == 0
          ? ""
          : "on " + db.call().node() + ": " + db.keepFailure("mariadb-backup", log);
    } finally {
      tool.destroyForcibly();
    }
  }
}
