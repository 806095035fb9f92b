package dev.koi.node.rollout;

import dev.koi.core.rollout.NodeProgress;
import dev.koi.node.admin.JobReplies;
import dev.koi.node.base.Jobs;
import dev.koi.node.base.Self;
import dev.koi.node.port.DefinitionCopy;
import dev.koi.node.status.Reply;
import dev.koi.wire.api.NodeAnswer;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hands out this node's settings and services in pieces. Asking for the first one reads them anew.
 */
final class NodeExport {

  private final Self self;
  private final JobReplies reading;
  private DefinitionCopy.@Nullable Exported latest;

  NodeExport(Self self, Jobs jobs) {
    this.self = self;
    this.reading = new JobReplies(jobs, Integer.MAX_VALUE, "");
  }

  void asked(DefinitionCopy copy, int index, Reply reply) {
    if (index == 0) {
      reading.answer(reply, copy::export, this::exported);
    } else if (latest == null || index < 0 || index >= latest.bundle().pieces().size()) {
      reply.with(Response.refused(Refusal.SUPERSEDED, "its export has changed; try again"));
    } else {
      reply.with(piece(latest, index));
    }
  }

  private Response exported(DefinitionCopy.Result result) {
    if (result instanceof DefinitionCopy.Exported exported) {
      latest = exported;
      return piece(exported, 0);
    }
    return Response.refused(Refusal.FAILED, ((DefinitionCopy.Failed) result).why());
  }

  private Response piece(DefinitionCopy.Exported export, int index) {
    List<String> pieces = export.bundle().pieces();
    var piece =
        new NodeAnswer.Export(
            export.bundle().id(),
            pieces.size(),
            pieces.isEmpty() ? "" : pieces.get(index),
            self.configuration().node().runner(),
            index == 0 ? export.warnings() : List.of());
    return DefinitionAgent.response(new NodeAnswer(-1, NodeProgress.UNKNOWN, piece));
  }

  void close(Response why) {
    reading.close(why);
  }
}
