package dev.koi.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.NodeState;
import dev.koi.wire.api.LeaseView;
import dev.koi.wire.api.LocalView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoleRoutesTest {

  private static final LeaseView SERVING =
      new LeaseView("db", 7L, null, true, LeaseView.MASTER, 500L);
  private static final LeaseView SUSPENDED =
      new LeaseView("db", null, "db is suspended on this node", true);

  @Test
  void theFirstAnswerAfterASuspensionBeginsOrEndsSaysSo() throws IOException {
    try (TestServer server = new TestServer(HttpLimits.DEFAULT)) {
      for (LeaseView lease : List.of(SERVING, SUSPENDED, SERVING)) {
        server.daemon = _ -> local(lease);
        assertThat(server.call("GET /groups/db/master", "").status())
            .isEqualTo(lease.equals(SERVING) ? 200 : 503);
        assertThat(server.call("GET /groups/db/standby", "").status()).isEqualTo(503);
      }
    }
  }

  @Test
  void patronisPortAnswersTheChecksOfBalancersAndNothingElse() throws IOException {
    try (TestServer server =
        new TestServer(HttpLimits.DEFAULT, "group db { } api { patroni_group db }", true)) {
      server.daemon =
          _ -> local(new LeaseView("db", 7L, null, true, LeaseView.MASTER, 500L, null, "master"));
      assertThat(TestServer.read(server.send("OPTIONS / HTTP/1.0\r\n\r\n")).status())
          .isEqualTo(200);
      TestServer.Reply head = TestServer.read(server.send("HEAD /replica HTTP/1.0\r\n\r\n"));
      assertThat(head.status()).isEqualTo(503);
      assertThat(head.body()).isEmpty();
      assertThat(server.call("GET /leader", "", "Host: any.example").body())
          .contains("\"role\": \"primary\"");
      assertThat(server.call("POST /primary", "").status()).isEqualTo(405);
      for (String path : List.of("/v1/status", "/metrics", "/index.html", "/patroni")) {
        assertThat(server.call("GET " + path, "").status()).as(path).isEqualTo(404);
      }
      assertThat(server.asked).hasSize(3).allMatch(request -> "db".equals(request.group()));

      server.daemon = _ -> Response.refused(Refusal.OVERLOADED, "busy");
      assertThat(server.call("GET /liveness", "").status()).isEqualTo(503);
    }
  }

  /** The node's own state does not decide. */
  private static Response local(LeaseView lease) {
    return Response.local(
        new LocalView(
            LocalView.VERSION,
            "id",
            "a",
            1,
            false,
            true,
            true,
            Instant.EPOCH,
            "1",
            NodeState.MASTER,
            1,
            "a",
            2,
            3,
            List.of("a"),
            lease,
            List.of()));
  }
}
