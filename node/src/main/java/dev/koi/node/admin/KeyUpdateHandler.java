package dev.koi.node.admin;

import dev.koi.config.keys.BadKeyFile;
import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.keys.KeyRotation;
import dev.koi.core.time.Moment;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Self;
import dev.koi.node.events.Diary;
import dev.koi.node.links.Links;
import dev.koi.node.port.KeyFiles;
import dev.koi.node.port.Ports;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import dev.koi.wire.seal.KeyRing;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Does one step of a key rotation on this node: first in the key file, then in the running links.
 */
public final class KeyUpdateHandler implements RequestHandler {

  private final Self self;
  private final Ports ports;
  private final Links links;
  private final Diary diary;
  private final BooleanSupplier reloading;
  private final Jobs jobs;
  private @Nullable Reply saving;

  /** {@code reloading} says whether files were read whose keys may yet replace those of a step. */
  public KeyUpdateHandler(
      Self self, Ports ports, Links links, Diary diary, Jobs jobs, BooleanSupplier reloading) {
    this.jobs = jobs;
    this.self = self;
    this.ports = ports;
    this.links = links;
    this.diary = diary;
    this.reloading = reloading;
  }

  @Override
  public Set<Command> commands() {
    return Set.of(Command.KEY_UPDATE);
  }

  @Override
  public boolean keepsDeadline() {
    return false;
  }

  @Override
  public void handle(Request request, Moment deadline, Moment now, Reply reply) {
    String text = self.settings().keys().keyFile();
    KeyFiles files = ports.files().keyFiles();
    if (text == null || files == null) {
      reply.with(
          Response.refused(
              Refusal.NOT_ELIGIBLE,
              "it uses cluster.password; only a key file (cluster.keyfile) can be rotated"));
    } else if (saving != null || reloading.getAsBoolean()) {
      reply.again();
    } else {
      try {
        step(request, KeyFile.parse(text), files, reply);
      } catch (BadKeyFile e) {
        reply.with(Response.refused(Refusal.FAILED, String.valueOf(e.getMessage())));
      }
    }
  }

  private void step(Request request, KeyFile file, KeyFiles files, Reply reply) throws BadKeyFile {
    String[] words = Objects.requireNonNullElse(request.argument(), "").split(" ", 2);
    String operand = words.length == 2 ? words[1] : "";
    KeyFile next;
    String done;
    switch (words[0]) {
      case KeyRotation.SHOW -> {
        Key pending = KeyRotation.pending(file);
        reply.with(
            Response.done(
                pending == null
                    ? ""
                    : new KeyRotation.NewKey(pending, file.signing().next() != null).line()));
        return;
      }
      case KeyRotation.ACCEPT -> {
        KeyRotation.NewKey key = KeyRotation.NewKey.parse(operand);
        next = KeyRotation.accept(file, key);
        done = "accepting key " + key.key().id();
      }
      case KeyRotation.SEAL -> {
        next = KeyRotation.seal(file, operand);
        done = "sending with key " + operand;
      }
      case KeyRotation.DROP -> {
        List<String> ids = List.of(operand.strip().split("\\s+", -1));
        next = KeyRotation.drop(file, ids.getFirst(), ids.subList(1, ids.size()));
        done = "dropped all keys but " + ids.getFirst();
      }
      default -> {
        reply.with(
            Response.refused(Refusal.MALFORMED, "key update takes show, accept, seal or drop"));
        return;
      }
    }
    if (next.equals(file)) {
      reply.with(Response.done(done));
    } else {
      saving = reply;
      String by = StoreAudit.caller(request);
      jobs.<Optional<String>>run(
          job -> files.save(file, next, job), (failure, at) -> saved(next, done, by, failure));
    }
  }

  private void saved(KeyFile next, String done, String by, Optional<String> failure) {
    Reply reply = saving;
    saving = null;
    if (reply == null) {
      return;
    }
    if (failure.isPresent()) {
      diary.error("Key rotation failed: " + failure.get());
      reply.with(Response.refused(Refusal.FAILED, failure.get()));
      return;
    }
    KeyRing ring = next.ring();
    self.goBy(self.settings().with(self.configuration(), ring));
    links.keys(ring);
    Objects.requireNonNull(ports.files().keyFiles()).taken(ring);
    diary.info("Key rotation: " + done + ", by " + by);
    reply.with(Response.done(done));
  }

  @Override
  public void close() {
    if (saving != null) {
      saving.with(Outcomes.stopping());
      saving = null;
    }
  }
}
