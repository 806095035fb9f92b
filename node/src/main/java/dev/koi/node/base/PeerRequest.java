package dev.koi.node.base;

import dev.koi.wire.api.Command;
import dev.koi.wire.api.DefinitionJson;
import dev.koi.wire.api.MalformedResponse;
import dev.koi.wire.api.Request;
import dev.koi.wire.api.Response;
import java.time.Duration;

/**
 * A request to another node, with the type of its answer.
 *
 * @param reader gets each response that is no refusal
 */
public record PeerRequest<A>(Request request, Reader<A> reader) {

  /** Takes the answer out of a response. */
  public interface Reader<A> {
    A read(Response response) throws MalformedResponse;
  }

  /** For a command whose handler answers with {@link DefinitionJson#pack}. */
  public static <A> PeerRequest<A> of(Request request, Class<A> answer) {
    return new PeerRequest<>(request, response -> DefinitionJson.read(answer, response.message()));
  }

  /** The same with a question, which the handler reads from the request's argument. */
  public static <Q, A> PeerRequest<A> of(
      Command command, Class<Q> type, Q question, Class<A> answer) {
    return of(
        Request.of(command).with(DefinitionJson.write(type, question), Duration.ZERO), answer);
  }
}
