package dev.koi.node.http;

import dev.koi.config.keys.ApiTokenFile;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.TokenJson;
import dev.koi.wire.api.TokenRole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what the token of a call allows. It asks afresh each time, so a revocation counts at
 * once.
 */
final class TokenVerifier {

  /** A token is {@code koi_NAME_SECRET}. */
  private static final Pattern BEARER =
      Pattern.compile("(?i:bearer) +(koi_([A-Za-z0-9][A-Za-z0-9._-]{0,63})_[0-9a-f]{64})");

  private static final Duration LEADER_LIMIT = Duration.ofMillis(500);
  private static final Duration DAEMON_LIMIT = Duration.ofSeconds(2);

  /** The result of a check. */
  sealed interface Result {}

  record Accepted(String name, TokenRole role) implements Result {}

  record Denied(HttpAnswer.Whole answer) implements Result {}

  private final DaemonClient daemon;
  private final @Nullable Path file;
  private final InstantSource clock;

  /** Without a file, the tokens are those of the cluster's store. */
  TokenVerifier(DaemonClient daemon, @Nullable Path file, InstantSource clock) {
    this.daemon = daemon;
    this.file = file;
    this.clock = clock;
  }

  CompletableFuture<Result> check(HttpCall call, TokenRole needed) {
    String header = call.header("authorization");
    Matcher bearer = BEARER.matcher(header == null ? "" : header);
    if (!bearer.matches()) {
      return CompletableFuture.completedFuture(
          unauthorized(
              (header == null
                      ? "This needs a token in the header `Authorization: Bearer TOKEN`. "
                      : "This token is not valid. ")
                  + "Create one with `koi token create --role "
                  + needed.word()
                  + "`."));
    }
    Check check = new Check(bearer.group(1), needed);
    if (file == null) {
      return inStore(check, ApiToken.key(bearer.group(2)));
    }
    try {
      return CompletableFuture.completedFuture(judge(check, ApiTokenFile.read(file)));
    } catch (IOException e) {
      return CompletableFuture.completedFuture(unavailable(String.valueOf(e.getMessage())));
    }
  }

  private record Check(String token, TokenRole needed) {}

  /**
   * A node that has lost the cluster goes by its own copy, for reads only: it must be able to say
   * so.
   */
  private CompletableFuture<Result> inStore(Check check, String key) {
    KvRequest question = KvRequest.of(key);
    return daemon
        .read(Request.ofStore(Command.KV_GET, question), LEADER_LIMIT)
        .thenCompose(answer -> {
          if (isConclusive(answer.response())) {
            return CompletableFuture.completedFuture(answer);
          }
          return check.needed() == TokenRole.VIEWER
              ? daemon.read(Request.ofStore(Command.KV_GET, question.staleToo()), DAEMON_LIMIT)
              : daemon.read(Request.ofStore(Command.KV_GET, question), DAEMON_LIMIT);
        })
        .thenApply(answer -> judge(check, key, answer.response()));
  }

  private static boolean isConclusive(Response response) {
    return response.kv() != null || response.refusal() == Refusal.NO_KEY;
  }

  private Result judge(Check check, String key, Response response) {
    if (!isConclusive(response)) {
      return unavailable("no leader with a quorum answers. Run `koi status` on a node.");
    }
    KvView stored = response.kv();
    String value = stored == null ? null : stored.value();
    try {
      return judge(check, value == null ? List.of() : List.of(TokenJson.read(value, key)));
    } catch (IOException e) {
      return unavailable(String.valueOf(e.getMessage()));
    }
  }

  private Result judge(Check check, List<ApiToken> stored) {
    byte[] hash = ApiToken.hash(check.token()).getBytes(StandardCharsets.UTF_8);
    for (ApiToken token : stored) {
      if (!MessageDigest.isEqual(hash, token.sha256().getBytes(StandardCharsets.UTF_8))) {
        continue;
      }
      if (token.hasExpired(clock.instant())) {
        return unauthorized(
            "The token expired at " + token.expires() + ". Run `koi token create`.");
      }
      if (!token.role().includes(check.needed())) {
        String message =
            "This needs the role %s; the token has %s."
                .formatted(check.needed().word(), token.role().word());
        return new Denied(HttpAnswer.refused(403, Refusal.NOT_ALLOWED, message));
      }
      return new Accepted(token.name(), token.role());
    }
    return unauthorized("The token is unknown or was revoked. `koi token list` shows the tokens.");
  }

  private static Result unauthorized(String message) {
    return new Denied(
        HttpAnswer.refused(401, Refusal.NOT_ALLOWED, message).with("www-authenticate", "Bearer"));
  }

  private static Result unavailable(String cause) {
    return new Denied(
        HttpAnswer.refused(503, Refusal.NO_QUORUM, "Cannot check the token: " + cause));
  }
}
