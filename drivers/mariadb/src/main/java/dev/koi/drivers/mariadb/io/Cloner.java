package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.Time;
import dev.koi.drivers.mariadb.facts.GtidState;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * Gets a copy of the master. mariadb-backup must run where the data is, so this node asks for it
 * with a statement that the master's driver sees, and receives it on its own server's port.
 */
public record Cloner(Instance db, Master master) {
  public static final String FOLDER = "new";

  static final String REQUEST = "DO SLEEP(60), 'koi copy ";

  private static final int ANSWER_MILLIS = 30_000;
  private static final int SILENCE_MILLIS = 600_000;

  /** The server must be stopped. Returns the folder with the complete copy. */
  public Path fetch() {
    DataDirectory data = new DataDirectory(db);
    Path copy = data.emptyFolder(FOLDER);
    String nonce = HexFormat.of().formatHex(new SecureRandom().generateSeed(12));
    try (ServerSocket listener = new ServerSocket();
        Connection request = master.connect(10)) {
      String listen = db.call().get("LISTEN");
      boolean isOneAddress = listen.matches("[^,*]+") && !listen.matches("0\\.0\\.0\\.0|::");
      String address = isOneAddress ? listen : request.localAddress();
      listener.setReuseAddress(true);
      listener.bind(new InetSocketAddress(address, db.port()));
      request.send(REQUEST + nonce + " " + address + "'");
      receive(listener, nonce, copy);
    } catch (IOException e) {
      throw new Failure(
          "Cannot copy the data of %s: %s"
              .formatted(
                  master.host(), e instanceof EOFException ? "it broke off" : e.getMessage()),
          e);
    }
    GtidState tips = new BackupTool(db).prepare(copy, () -> master.connect(10));
    Disk.write(Marker.KOI_BEHIND.in(copy), "");
    data.enrol(copy, master.facts().state().upTo(tips));
    return copy;
  }

  private void receive(ServerSocket listener, String nonce, Path copy) throws IOException {
    long end = Time.millis() + ANSWER_MILLIS;
    listener.setSoTimeout(1000);
    while (Time.millis() < end) {
      SealedStream stream = new SealedStream(db.secret(), nonce);
      boolean isMaster = false;
      try (Socket socket = listener.accept()) {
        socket.setSoTimeout(1000);
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        stream.receive(in);
        isMaster = true;
        listener.close();
        socket.setSoTimeout(SILENCE_MILLIS);
        unpack(stream, in, copy);
        return;
      } catch (IOException e) {
        if (isMaster) {
          throw e;
        }
        // Nobody has connected yet, or a client that expects the server.
      }
    }
    throw new IOException("it has not connected to port " + db.port() + " of this node");
  }

  private void unpack(SealedStream stream, DataInputStream in, Path copy) throws IOException {
    Path log = db.state("unpack.log");
    Process tool = db.tool("mbstream", "-x", "-C", copy).startStreaming(log);
    try {
      Consumer<String> progress = db.progress();
      long received = 0;
      SealedStream.Frame frame = stream.receive(in);
      try (OutputStream out = tool.getOutputStream()) {
        for (; frame.kind() == SealedStream.Kind.DATA; frame = stream.receive(in)) {
          ByteBuffer bytes = frame.bytes();
          received += bytes.remaining();
          out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
          progress.accept("copied " + (received >> 20) + " MB");
        }
      } catch (IOException e) {
        throw Disk.hasContent(log) ? new IOException(db.keepFailure("mbstream", log), e) : e;
      }
      if (frame.kind() == SealedStream.Kind.FAILED) {
        throw new IOException(UTF_8.decode(frame.bytes()).toString());
      }
      if (Command.exitCode(tool) != 0) {
        throw new IOException("mbstream failed: " + db.keepFailure("mbstream", log));
      }
    } finally {
      tool.destroyForcibly();
    }
  }
}
