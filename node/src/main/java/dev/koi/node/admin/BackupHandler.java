package dev.koi.node.admin;

import dev.koi.core.collect.Bytes;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Self;
import dev.koi.node.consensus.Fate;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Ports;
import dev.koi.node.quorum.KeyValueStore;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.backup.Backup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * On the leader: hands out a backup in pieces. A request says "ID OFFSET", with an id that the
 * caller drew. The first one takes the state after a quorum round; it is encoded outside the
 * daemon's thread, and until then the answer is empty. After that it is "TOTAL BASE64".
 */
public final class BackupHandler implements RequestHandler {

  /** Its base64 is below the longest text of the API. */
  private static final int PIECE_BYTES = 22_500;

  /** Each is as large as the store. */
  private static final int MAX_AT_ONCE = 1;

  private static final Duration KEPT = Duration.ofSeconds(3);
  private static final Pattern ARGUMENT = Pattern.compile("(\\w{1,64}) ([0-9]{1,9})");

  private final Self self;
  private final Supplier<@Nullable KeyValueStore> members;
  private final Ports ports;
  private final Map<String, Taking> takings = new LinkedHashMap<>();

  /** Counts down from 0, to differ from the indexes of the log's own snapshots. */
  private long ticket;

  private static final class Taking {
    private final long ticket;
    private Moment asked;
    private @Nullable Bytes file;

    private Taking(long ticket, Moment asked) {
      this.ticket = ticket;
      this.asked = asked;
    }
  }

  public BackupHandler(Self self, Supplier<@Nullable KeyValueStore> members, Ports ports) {
    this.self = self;
    this.members = members;
    this.ports = ports;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.BACKUP_READ);
  }

  /** It begins a linearizable read, and work of the journal. */
  @Override
  public boolean onlyReads(Command command) {
    return false;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    Matcher words = ARGUMENT.matcher(Objects.requireNonNullElse(request.argument(), ""));
    KeyValueStore member = members.get();
    if (!words.matches()) {
      reply.with(Response.refused(Refusal.MALFORMED, "backup read takes an id and an offset"));
    } else if (member == null) {
      reply.with(
          Response.refused(Refusal.NO_STORE, "this cluster has no store (cluster.electors)"));
    } else {
      reply.with(piece(member, words.group(1), Integer.parseInt(words.group(2)), now));
    }
  }

  private Response piece(KeyValueStore member, String id, int offset, Moment now) {
    Taking taking = takings.get(id);
    if (taking == null) {
      if (offset > 0) {
        return Response.refused(Refusal.SUPERSEDED, "the leader has changed during the backup");
      }
      if (takings.size() >= MAX_AT_ONCE) {
        return Response.refused(Refusal.OVERLOADED, "another backup is being taken");
      }
      begin(member, id, now);
      return Response.done("");
    }
    taking.asked = now;
    if (taking.file == null) {
      return Response.done("");
    }
    ByteBuffer file = taking.file.view();
    int total = file.remaining();
    byte[] piece = new byte[Math.clamp(total - offset, 0, PIECE_BYTES)];
    if (piece.length == 0) {
      takings.remove(id); // the caller has it all
    } else {
      file.get(file.position() + offset, piece);
    }
    return Response.done(total + " " + Base64.getEncoder().encodeToString(piece));
  }

  private void begin(KeyValueStore member, String id, Moment now) {
    Taking taking = new Taking(--ticket, now);
    takings.put(id, taking);
    member.read(fate -> {
      if (fate instanceof Fate.Done<Void>) {
        freeze(member, taking.ticket);
      } else {
        takings.remove(id, taking);
      }
    });
  }

  private void freeze(KeyValueStore member, long number) {
    Supplier<Bytes> state = member.state().freeze();
    Instant created = ports.clock().wall();
    int clusterId = self.configuration().cluster().id();
    UUID store = member.cluster();
    long index = member.index();
    Ledger ledger = Objects.requireNonNull(ports.ledger(), "a replica without a ledger");
    ledger.encode(
        number,
        () -> Bytes.wrap(new Backup(created, clusterId, store, index, state.get()).encode()));
  }

  /** Takes the encoded file; false if the word is about something else. */
  public boolean encoded(Ledger.Word word) {
    if (!(word instanceof Ledger.Word.Frozen frozen) || frozen.index() >= 0) {
      return false;
    }
    takings.values().stream()
        .filter(t -> t.ticket == frozen.index())
        .forEach(t -> t.file = frozen.state());
    return true;
  }

  @Override
  public void step(Moment now) {
    takings.values().removeIf(taking -> !now.isBefore(taking.asked.plus(KEPT)));
  }
}
