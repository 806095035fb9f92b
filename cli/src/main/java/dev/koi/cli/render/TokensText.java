package dev.koi.cli.render;

import dev.koi.cli.render.Table.Cell;
import dev.koi.wire.api.ApiToken;
import java.time.Instant;
import java.util.List;

/** {@code koi token list}. */
public final class TokensText {

  private TokensText() {}

  public static String render(List<ApiToken> tokens, Instant now) {
    if (tokens.isEmpty()) {
      return "There are no tokens. Create one with 'koi token create --role viewer'.\n";
    }
    Table table = new Table(List.of("NAME", "ROLE", "CREATED", "EXPIRES"));
    for (ApiToken token : tokens) {
      table.row(
          List.of(
              Cell.of(token.name()),
              Cell.of(token.role().word()),
              Cell.of(token.created().toString()),
              Cell.of(token.expires() + (token.hasExpired(now) ? " (expired)" : ""))));
    }
    StringBuilder out = new StringBuilder();
    table.appendAsSection(out, new Look(now, 80, false, false).unlimited());
    return out.toString().stripLeading();
  }
}
