package dev.koi.sim;

import dev.koi.cli.Koi;
import dev.koi.cli.definition.Input;
import dev.koi.cli.definition.World;
import dev.koi.wire.api.ApiJson;
import dev.koi.wire.api.MalformedRequest;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Runs the real command line on node a of a simulated cluster, through a socket in a folder. */
record CommandLineBridge(GroupCluster cluster, Path folder) {

  /** The exit code and the output, which is JSON. */
  record Result(int code, String output) {}

  /** A question that the command asks is answered with yes. */
  Result run(String command) {
    Path socket = folder.resolve("koi.sock");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      Path conf = folder.resolve("koi.conf");
      Files.writeString(conf, "node {\nrun_dir \"" + folder + "\"\n}\n");
      Files.deleteIfExists(socket);
      server.bind(UnixDomainSocketAddress.of(socket));
      List<String> words = new ArrayList<>(List.of(command.replace("'", "").split(" ")));
      words.removeFirst();
      // With JSON it asks for no progress, and so real time decides nothing.
      words.addAll(List.of("--file", conf.toString(), "-o", "json", "-t", "1h"));
      CompletableFuture<Result> result =
          CompletableFuture.supplyAsync(() -> koi(words), Thread.ofPlatform().daemon()::start)
              .whenComplete((_, _) -> close(server));
      serve(server);
      return result.join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void close(ServerSocketChannel server) {
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Result koi(List<String> words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    Input yes =
        new Input(new ByteArrayInputStream("y\n".getBytes(StandardCharsets.UTF_8)), () -> true);
    int code = Koi.run(words.toArray(String[]::new), new World(out, out, Map.of(), false, yes));
    return new Result(code, bytes.toString(StandardCharsets.UTF_8));
  }

  private void serve(ServerSocketChannel server) {
    while (true) {
      try (SocketChannel channel = server.accept()) {
        String line =
            new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8)).readLine();
        Writer answer = Channels.newWriter(channel, StandardCharsets.UTF_8);
        answer.write(ApiJson.write(cluster.ask(ApiJson.request(line))) + "\n");
        answer.flush();
      } catch (ClosedChannelException _) {
        return; // the command has ended
      } catch (IOException | MalformedRequest e) {
        throw new IllegalStateException(e);
      }
    }
  }
}
