package dev.koi.cli.client;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.join.JoinAnswer;
import dev.koi.config.join.JoinExchange;
import dev.koi.config.join.JoinRequest;
import dev.koi.config.join.JoinToken;
import dev.koi.core.time.Moment;
import dev.koi.wire.seal.Header;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the nodes that a token names, and the leader that they name, until one grants or refuses.
 */
public final class JoinClient {

  private static final Duration REPEAT = Duration.ofMillis(300);
  private static final Duration PROGRESS = Duration.ofSeconds(2);

  /**
   * Anyone could say that a token is unknown, so an authentic answer is awaited this long after
   * that.
   */
  private static final Duration DOUBT = Duration.ofSeconds(1);

  private final Consumer<String> progress;
  private final Duration patience;

  public JoinClient(Duration patience, Consumer<String> progress) {
    this.patience = patience;
    this.progress = progress;
  }

  /** The last word, and who said it. A {@link JoinAnswer.Retry} says why there was none in time. */
  public record Result(JoinAnswer answer, @Nullable InetSocketAddress from) {}

  public Result ask(JoinToken token, JoinRequest request) throws IOException {
    JoinExchange.Joiner joiner =
        new JoinExchange.Joiner(token, request, new SecureRandom()::nextBytes);
    String named = token.nodes().stream().map(Endpoint::text).collect(Collectors.joining(", "));
    Set<InetSocketAddress> places = new LinkedHashSet<>(resolve(token.nodes()));
    if (places.isEmpty()) {
      return waiting(named + " cannot be resolved");
    }
    Result result =
        waiting("no answer from " + named + "; is koinode running there, and its UDP port open?");
    boolean authenticated = false;
    Moment end = now().plus(patience);
    Moment giveUp = end;
    Moment tell = now().plus(PROGRESS);
    Moment send = now();
    String told = "";
    try (DatagramSocket socket = new DatagramSocket()) {
      while (now().isBefore(giveUp)) {
        if (!now().isBefore(send)) {
          send = now().plus(REPEAT);
          String failure = send(socket, joiner.request(), places);
          result = failure == null ? result : waiting(failure);
        }
        Result heard = receive(socket, joiner, send.min(giveUp));
        switch (heard == null ? null : heard.answer()) {
          case null -> {}
          case JoinAnswer.Granted _, JoinAnswer.Refused _ -> {
            return Objects.requireNonNull(heard);
          }
          case JoinAnswer.Retry retry -> {
            result = waiting(retry.why());
            authenticated = true;
            giveUp = end;
            send = places.addAll(resolve(retry.leader())) ? now() : send;
          }
          case JoinAnswer.UnknownToken _ -> {
            if (!authenticated) {
              result = Objects.requireNonNull(heard);
              giveUp = giveUp.min(now().plus(DOUBT));
            }
          }
        }
        if (!now().isBefore(tell)
            && result.answer() instanceof JoinAnswer.Retry r
            && !r.why().equals(told)) {
          told = r.why();
          progress.accept("waiting: " + told);
        }
      }
    }
    return result;
  }

  /** Why no datagram could be sent; null if one was. */
  private static @Nullable String send(
      DatagramSocket socket, byte[] request, Set<InetSocketAddress> places) {
    List<String> failures = new ArrayList<>();
    for (InetSocketAddress place : places) {
      try {
        socket.send(new DatagramPacket(request, request.length, place));
      } catch (IOException e) {
        failures.add(
            "cannot send to " + place.getAddress().getHostAddress() + ": " + e.getMessage());
      }
    }
    return failures.size() < places.size() ? null : String.join("; ", failures);
  }

  private static @Nullable Result receive(
      DatagramSocket socket, JoinExchange.Joiner joiner, Moment until) throws IOException {
    DatagramPacket in = new DatagramPacket(new byte[Header.MAX_DATAGRAM], Header.MAX_DATAGRAM);
    socket.setSoTimeout(Math.clamp(until.since(now()).toMillis(), 1, 1_000));
    try {
      socket.receive(in);
    } catch (SocketTimeoutException _) {
      return null;
    }
    JoinAnswer answer = joiner.receive(Arrays.copyOf(in.getData(), in.getLength()));
    return answer == null
        ? null
        : new Result(answer, new InetSocketAddress(in.getAddress(), in.getPort()));
  }

  private List<InetSocketAddress> resolve(List<Endpoint> endpoints) {
    return new Names(InetAddress::getAllByName, patience, progress).resolve(endpoints, null);
  }

  private static Result waiting(String why) {
    return new Result(new JoinAnswer.Retry(why, List.of()), null);
  }

  private static Moment now() {
    return Moment.ofNanos(System.nanoTime());
  }
}
