package dev.koi.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.wire.api.EventView;
import dev.koi.wire.api.EventsView;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.TokenRole;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a connection may do: its limits, pipelining and streams. */
class HttpLimitsTest {

  private static final Duration LONG = Duration.ofHours(1);

  private static TestServer server(int connections, Duration requestTime) {
    return new TestServer(
        new HttpLimits(256, connections, 200, 400, 1000, requestTime, LONG, LONG, 8000));
  }

  @Test
  void whatIsTooLargeIsRefusedWithTheLimit() throws IOException {
    try (TestServer server = server(256, LONG)) {
      assertThat(server.call("GET /" + "x".repeat(300), "").status()).isEqualTo(414);
      assertThat(server.call("GET /", "", "X: " + "x".repeat(500)).status()).isEqualTo(431);
      TestServer.Reply announced =
          TestServer.read(
              server.send("POST /v1/stop HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n"));
      assertThat(announced.status()).isEqualTo(413);
      assertThat(announced.body()).contains("1000 bytes");
      String chunks = ("200\r\n" + "x".repeat(0x200) + "\r\n").repeat(3);
      Socket chunked =
          server.send("POST /v1/stop HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks);
      assertThat(TestServer.read(chunked).status()).isEqualTo(413);
      assertThat(TestServer.read(server.send("no http at all\r\n\r\n")).status()).isEqualTo(400);
      server.daemon = _ -> Response.done("x".repeat(9000));
      assertThat(server.call("GET /v1/status", "").status()).isEqualTo(503);
    }
  }

  @Test
  void aRequestThatNeverEndsGets408() throws IOException {
    try (TestServer server = server(256, Duration.ofMillis(50))) {
      for (String part :
          List.of("", "GET /v1/sta", "POST /v1/stop HTTP/1.1\r\nContent-Length: 9\r\n\r\n{")) {
        assertThat(TestServer.read(server.send(part)).status()).isEqualTo(408);
      }
    }
  }

  @Test
  void aConnectionTooManyGets503() throws IOException {
    try (TestServer server = server(2, LONG);
        Socket _ = server.send("");
        Socket second = server.send("GET /v1/status HTTP/1.0\r\n")) {
      assertThat(server.call("GET /v1/status", "").body()).contains("2 from one address");
      second.getOutputStream().write("\r\n".getBytes(StandardCharsets.UTF_8));
      assertThat(TestServer.read(second).status()).isEqualTo(200);
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws IOException {
    try (TestServer server = server(256, LONG)) {
      TestServer.Reply reply =
          TestServer.read(
              server.send("GET /v1/status HTTP/1.1\r\n\r\nGET /nothing HTTP/1.0\r\n\r\n"));
      assertThat(reply.status()).isEqualTo(200);
      assertThat(reply.body()).contains("HTTP/1.1 404");
    }
  }

  @Test
  void aDaemonThatStandsStillIsNoMaster() throws IOException {
    try (TestServer server = server(256, LONG)) {
      server.daemon = _ -> null;
      assertThat(server.call("GET /groups/web/master", "").status()).isEqualTo(503);
    }
  }

  @Test
  void theCheckOfAMasterWaitsAsLongAsItsLeaseLasts() throws IOException {
    try (TestServer server = new TestServer(HttpLimits.DEFAULT, "time { lease_soft 1200ms }")) {
      server.daemon = _ -> null;
      assertThat(server.call("GET /groups/web/master", "").body()).contains("within 1200 ms");
    }
  }

  @Test
  void aStreamResumesAndRepeatsNoEventAndKeepsTextInOneLine() throws IOException {
    try (TestServer server = server(256, LONG)) {
      server.daemon =
          request -> request.events().after() == null ? events("1", "2") : events("2", "3");
      String head =
          "GET /v1/events/stream HTTP/1.1\r\nLast-Event-ID: 1\r\n" + server.token(TokenRole.VIEWER);
      try (Socket socket = server.send(head + "\r\n\r\n")) {
        var reader =
            new BufferedReader(
                new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        assertThat(reader.lines().filter(line -> line.startsWith("id:")).limit(2).toList())
            .containsExactly("id: 2", "id: 3");
      }
    }
  }

  private static Response events(String... ids) {
    List<EventView> events =
        Stream.of(ids)
            .map(id ->
                new EventView(
                    1, id, Instant.EPOCH, 0, "a", "x", null, null, null, null, null, "\n\nid: 9"))
            .toList();
    return Response.events(new EventsView(1, "mark", events));
  }
}
