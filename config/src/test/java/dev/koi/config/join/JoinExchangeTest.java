package dev.koi.config.join;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.config.keys.KeyFile;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.Tiebreak;
import dev.koi.wire.seal.Header;
import dev.koi.wire.seal.KeyRing;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class JoinExchangeTest {

  private static final List<Endpoint> NODES =
      List.of(
          new Endpoint("10.0.0.1", 42012), new Endpoint("fd00::2", 7), new Endpoint("db-3", 42012));
  private static final JoinRequest REQUEST =
      new JoinRequest(new NodeName("b"), "attempt", true, null, 42012, false);

  private final Random random = new Random(1);
  private final KeyRing ring = ring();
  private final JoinToken token = JoinToken.issue(ring, 5, Instant.ofEpochSecond(1_000), NODES);

  private KeyRing ring() {
    byte[] secret = new byte[KeyRing.SECRET_BYTES];
    random.nextBytes(secret);
    return KeyFile.generate(secret, "k").ring();
  }

  private JoinExchange.Joiner joiner(JoinToken used) {
    return new JoinExchange.Joiner(used, REQUEST, random::nextBytes);
  }

  @Test
  void aTokenSurvivesALineBreakAndNoOtherDamage() {
    String text = token.text();
    assertThat(JoinToken.parse(text.substring(0, 30) + "\n " + text.substring(30)))
        .isEqualTo(token);
    for (int at = 5; at < text.length() - 1; at++) {
      String cut = text.substring(0, at);
      String changed = cut + (text.charAt(at) == 'A' ? 'B' : 'A') + text.substring(at + 1);
      for (String damaged : List.of(cut, changed)) {
        assertThatThrownBy(() -> JoinToken.parse(damaged))
            .hasMessageContaining("incomplete or mistyped");
      }
    }
    assertThatThrownBy(() -> JoinToken.parse("koi2-abc")).hasMessageContaining("newer koi");
    assertThatThrownBy(() -> JoinToken.parse("secret")).hasMessageContaining("not a join token");
  }

  @Test
  void aLargeGrantArrivesEncryptedAndInAnyOrder() {
    JoinExchange.Joiner joiner = joiner(token);
    assertThat(JoinExchange.isRequest(joiner.request())).isTrue();
    JoinExchange.Received received = requireNonNull(JoinExchange.receive(joiner.request(), ring));
    assertThat(received.request()).isEqualTo(REQUEST);
    assertThat(received.token().hash()).isEqualTo(token.hash());
    List<NodeName> electors = List.of(new NodeName("a"));
    JoinAnswer grant =
        new JoinAnswer.Granted(
            13,
            ring.keyFile(),
            null,
            NODES,
            electors,
            "fast",
            List.of("n".repeat(1_500)),
            Tiebreak.FENCE,
            false,
            null,
            null);
    List<byte[]> parts = received.answer(grant, random::nextBytes);
    assertThat(parts).hasSize(2).allMatch(part -> part.length <= Header.MAX_SMALL_DATAGRAM);
    assertThat(new String(parts.getFirst(), StandardCharsets.ISO_8859_1))
        .doesNotContain("first key");

    JoinExchange.Joiner withTheSameToken = joiner(token);
    parts.forEach(part -> assertThat(withTheSameToken.receive(part)).isNull());
    assertThat(joiner.receive(parts.getLast())).isNull();
    assertThat(joiner.receive(parts.getFirst())).isEqualTo(grant);
  }

  @Test
  void aTokenOfAnotherKeyOrWithALaterExpiryIsUnknown() {
    JoinExchange.Joiner joiner = joiner(token);
    assertThat(JoinExchange.receive(joiner.request(), ring())).isNull();
    byte[] unknown = JoinExchange.unknownToken(joiner.request());
    assertThat(unknown.length).isLessThan(joiner.request().length);
    assertThat(joiner.receive(unknown)).isEqualTo(new JoinAnswer.UnknownToken());
    JoinToken extended = new JoinToken(token.id(), token.expires() + 1, token.secret(), NODES);
    assertThat(JoinExchange.receive(joiner(extended).request(), ring)).isNull();
  }

  @Test
  void aDamagedDatagramIsIgnoredOnBothSides() {
    JoinExchange.Joiner joiner = joiner(token);
    JoinExchange.Received received = requireNonNull(JoinExchange.receive(joiner.request(), ring));
    byte[] answer = received.answer(new JoinAnswer.Refused("no"), random::nextBytes).getFirst();
    for (int length = 0; length < answer.length; length++) {
      assertThat(joiner.receive(Arrays.copyOf(answer, length))).isNull();
    }
    for (int length = 0; length < joiner.request().length; length++) {
      byte[] cut = Arrays.copyOf(joiner.request(), length);
      assertThat(JoinExchange.isRequest(cut) ? JoinExchange.receive(cut, ring) : null).isNull();
    }
    assertThat(joiner.receive(answer)).isEqualTo(new JoinAnswer.Refused("no"));
  }
}
