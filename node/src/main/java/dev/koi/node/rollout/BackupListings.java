package dev.koi.node.rollout;

import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.port.Entropy;
import dev.koi.node.port.Event;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.BackupsView;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers with the backups that this node can read. It needs no leader, and no master. */
final class BackupListings {

  /** Each runs a script, which may hang until its time-out. */
  private static final int MAX_AT_ONCE = 4;

  private final Entropy entropy;
  private final Map<Long, Reply> reading = new LinkedHashMap<>();

  BackupListings(Entropy entropy) {
    this.entropy = entropy;
  }

  void asked(@Nullable DefinitionCopy copy, @Nullable String group, Reply reply) {
    if (copy == null) {
      reply.with(Response.refused(Refusal.FAILED, "this node has no services"));
    } else if (reading.size() >= MAX_AT_ONCE) {
      reply.with(Response.refused(Refusal.OVERLOADED, "too many lists of backups at once"));
    } else {
      long ticket = entropy.draw();
      reading.put(ticket, reply);
      copy.listBackups(ticket, group);
    }
  }

  void copied(Event.Copied event) {
    Reply reply = reading.remove(event.ticket());
    if (reply != null) {
      reply.with(
          event.result() instanceof DefinitionCopy.Listed(BackupsView view)
              ? Response.done(DefinitionJson.pack(BackupsView.class, view))
              : Response.refused(Refusal.FAILED, ((DefinitionCopy.Failed) event.result()).why()));
    }
  }

  void close(Response why) {
    reading.values().forEach(reply -> reply.with(why));
    reading.clear();
  }
}
