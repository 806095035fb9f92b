package dev.koi.cli.request;

import dev.koi.cli.client.Pages;
import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.setup.TokenFile;
import dev.koi.config.Configuration;
import dev.koi.config.Loader;
import dev.koi.config.keys.ApiTokenFile;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.KvView;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.TokenJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the tokens of the HTTP API are kept: in the store, or without one in a file of this node.
 */
public final class TokenRegistry {

  /** The daemon refused, or did not answer. */
  public static final class Refused extends IOException {
    private static final long serialVersionUID = 1;

    public final transient Response response;

    Refused(Response response) {
      super(response.message());
      this.response = response;
    }
  }

  private final RequestSender sender;
  private final @Nullable Path file;

  public TokenRegistry(Options options, World world) {
    options.force = true; // allows the writes below koi/tokens
    this.sender = new RequestSender(world, options);
    List<Path> files = options.files.isEmpty() ? Loader.defaultFiles() : options.files;
    Configuration local = options.host == null ? Loader.load(files).configuration() : null;
    this.file =
        local == null || local.cluster().hasStore() ? null : local.api().tokenFile(local.node());
  }

  /** Null if the tokens are in the store. */
  public @Nullable Path file() {
    return file;
  }

  public List<ApiToken> list() throws IOException {
    if (file != null) {
      return ApiTokenFile.read(file);
    }
    List<ApiToken> tokens = new ArrayList<>();
    Pages pages = sender.pages(Command.KV_EXPORT, KvRequest.of(ApiToken.FOLDER));
    while (pages.next()) {
      for (KvView.Item item : Pages.items(pages.view())) {
        tokens.add(TokenJson.read(String.valueOf(item.value()), item.key()));
      }
    }
    Response wrong = pages.wrong();
    if (wrong != null && wrong.refusal() != Refusal.NO_FOLDER) {
      throw new Refused(wrong);
    }
    return tokens;
  }

  /** False if the name is taken. */
  public boolean add(ApiToken token) throws IOException {
    if (file != null) {
      return TokenFile.edit(
          file,
          all -> all.stream().noneMatch(t -> t.name().equals(token.name())) && all.add(token));
    }
    KvRequest create = KvRequest.swap(ApiToken.key(token.name()), 0, TokenJson.write(token));
    return write(Command.KV_CAS, create, Refusal.CONDITION_FALSE);
  }

  /** False if there is none of this name. */
  public boolean remove(String name) throws IOException {
    if (file != null) {
      return TokenFile.edit(file, all -> all.removeIf(token -> token.name().equals(name)));
    }
    return write(Command.KV_UNSET, KvRequest.of(ApiToken.key(name)), Refusal.NO_KEY);
  }

  private boolean write(Command command, KvRequest kv, Refusal expected) throws Refused {
    Response response = sender.answer(command, kv.by(UUID.randomUUID(), 1));
    if (response.refusal() == Refusal.NOT_WRITABLE) {
      throw new Refused(
          Response.refused(
              Refusal.FAILED, "The leader runs an older koi without tokens: upgrade it first."));
    }
    if (response.refusal() != null && response.refusal() != expected) {
      throw new Refused(response);
    }
    return response.refusal() == null;
  }
}
