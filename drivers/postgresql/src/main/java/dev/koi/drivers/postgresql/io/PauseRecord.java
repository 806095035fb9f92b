package dev.koi.drivers.postgresql.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.postgresql.plan.Parameters;
import dev.koi.drivers.postgresql.plan.PoolerRules.Pause;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The list of koi's pauses, which tells them from an administrator's. It is the comment of koi's
 * role: that reaches the next master, and no publication or event trigger sees it.
 */
public record PauseRecord(Instance pg) {
  private static final String PREFIX = "koi has paused: ";

  public List<Pause> read() {
    String comment =
        Psql.answer(sql().run("SELECT shobj_description(to_regrole(:'role'), 'pg_authid')"));
    return Text.words(Text.after(comment, PREFIX)).stream()
        .map(word ->
            new Pause(Text.before(word, "/"), URLDecoder.decode(Text.after(word, "/"), UTF_8)))
        .toList();
  }

  /** Replaces the list, and waits until the synchronous standbys have it. */
  public void extendTo(List<Pause> pauses) {
    write(pauses, "on");
  }

  /** Replaces the list without waiting, because a new master may have no standby yet. */
  public void reduceTo(List<Pause> pauses) {
    write(pauses, "local");
  }

  private void write(List<Pause> pauses, String commit) {
    String text =
        pauses.stream()
            .distinct()
            .map(each -> each.address() + "/" + URLEncoder.encode(each.database(), UTF_8))
            .collect(Collectors.joining(" ", pauses.isEmpty() ? "" : PREFIX, ""));
    Psql.answer(
        sql()
            .set("text", text)
            .set("commit", commit)
            .run(
                "SET lock_timeout = '2s'; SET synchronous_commit = :'commit';"
                    + " COMMENT ON ROLE :\"role\" IS :'text'"));
  }

  private Psql sql() {
    return new Server(pg).sql().within(5).set("role", Parameters.REPLICATION_ROLE);
  }
}
