package dev.koi.node.http;

import dev.koi.node.port.Journal;
import dev.koi.wire.api.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One client's connection: collects its requests within the limits, and answers one at a time. */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {

  private static final Map<String, String> SECURITY_HEADERS =
      Map.of(
          "content-security-policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src"
              + " 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "x-content-type-options",
          "nosniff",
          "cross-origin-resource-policy",
          "same-origin",
          "referrer-policy",
          "no-referrer",
          "cache-control",
          "no-store");

  private static final int MAX_PIPELINED = 16;

  /** Closing with unread input would reset the connection before the client has read why. */
  private static final Duration LINGER = Duration.ofSeconds(1);

  private record Received(HttpCall call, boolean keepAlive) {}

  private final SocketChannel channel;
  private final Function<HttpCall, CompletableFuture<HttpAnswer>> router;
  private final HttpLimits limits;
  private final ConnectionBudget budget;
  private final Journal journal;
  private final boolean admitted;
  private final Deque<Received> queue = new ArrayDeque<>();
  private @Nullable HttpRequest head;
  private ByteArrayOutputStream body = new ByteArrayOutputStream(0);
  private @Nullable Future<?> timer;
  private boolean idle;
  private boolean answering;
  private boolean closing;

  HttpConnection(
      SocketChannel channel,
      Function<HttpCall, CompletableFuture<HttpAnswer>> router,
      HttpLimits limits,
      ConnectionBudget budget,
      boolean admitted,
      Journal journal) {
    this.channel = channel;
    this.router = router;
    this.limits = limits;
    this.budget = budget;
    this.admitted = admitted;
    this.journal = journal;
  }

  /** Goes before the HTTP decoder, which passes nothing on until the headers are complete. */
  ChannelHandler inputWatcher() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (closing) {
          ((ByteBuf) bytes).release();
        } else if (!admitted) {
          ((ByteBuf) bytes).release();
          refuseAsOverloaded();
        } else {
          if (idle) {
            expectRequest();
          }
          context.fireChannelRead(bytes);
        }
      }
    };
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    if (admitted) {
      expectRequest();
    } else {
      setTimer(LINGER, this::refuseAsOverloaded); // its first bytes tell whether to answer in TLS
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    closing = true;
    cancelTimer();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    boolean ofClient = cause instanceof IOException || cause instanceof DecoderException;
    journal.say(
        ofClient ? Journal.Level.TRACE : Journal.Level.ERROR, "HTTP connection failed: " + cause);
    close();
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
    if (closing) {
      return;
    }
    if (part.decoderResult().isFailure()) {
      refuseUnreadable(part.decoderResult().cause());
      return;
    }
    if (part instanceof HttpRequest request) {
      begin(request);
    }
    if (part instanceof HttpContent content && !closing) {
      append(content.content());
    }
    if (part instanceof LastHttpContent && head != null && !closing) {
      complete(head);
    }
  }

  private void begin(HttpRequest request) {
    head = request;
    if (HttpUtil.getContentLength(request, 0L) > limits.bodyBytes()) {
      refuseBody();
    } else if (HttpUtil.is100ContinueExpected(request) && !answering) {
      var _ =
          channel.writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void append(ByteBuf bytes) {
    int queued = queue.stream().mapToInt(received -> received.call().body().length()).sum();
    if (queued + body.size() + bytes.readableBytes() > limits.bodyBytes()) {
      refuseBody();
      return;
    }
    byte[] copy = new byte[bytes.readableBytes()];
    bytes.readBytes(copy);
    body.writeBytes(copy);
  }

  private void complete(HttpRequest request) {
    ByteBuffer bytes = ByteBuffer.wrap(body.toByteArray());
    head = null;
    body = new ByteArrayOutputStream(0);
    Map<String, String> headers = new HashMap<>();
    request
        .headers()
        .forEach(h ->
            headers.merge(
                h.getKey().toLowerCase(Locale.ROOT), h.getValue(), (a, b) -> a + "," + b));
    try {
      QueryStringDecoder uri = new QueryStringDecoder(request.uri());
      HttpCall call =
          new HttpCall(
              request.method().name(),
              uri.path(),
              uri.parameters(),
              headers,
              StandardCharsets.UTF_8.newDecoder().decode(bytes).toString(),
              channel.remoteAddress().getAddress(),
              channel.pipeline().get(SslHandler.class) != null);
      boolean http11 = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
      queue.add(new Received(call, http11 && HttpUtil.isKeepAlive(request)));
    } catch (CharacterCodingException _) {
      refuse(400, Refusal.MALFORMED, "The body is not UTF-8.");
      return;
    } catch (IllegalArgumentException _) {
      refuse(400, Refusal.MALFORMED, "The URL has a wrong percent escape.");
      return;
    }
    if (queue.size() > MAX_PIPELINED) {
      close();
    } else if (!answering) {
      answerNext();
    }
  }

  private void answerNext() {
    Received next = queue.poll();
    answering = next != null;
    if (next == null) {
      idle = true;
      setTimer(limits.idleTime(), this::close);
      return;
    }
    cancelTimer();
    var _ =
        router
            .apply(next.call())
            .whenComplete((answer, failure) -> {
              if (closing) {
                return;
              }
              switch (failure == null ? answer : failed(next.call(), failure)) {
                case HttpAnswer.Whole whole -> send(whole, next.keepAlive());
                case HttpAnswer.Stream stream -> send(stream);
              }
            });
  }

  private HttpAnswer failed(HttpCall call, Throwable failure) {
    journal.say(Journal.Level.ERROR, "HTTP " + call.method() + " failed: " + failure);
    return HttpAnswer.refused(
        500, Refusal.FAILED, "Internal error; the daemon's log has the cause.");
  }

  private void send(HttpAnswer.Whole wanted, boolean keepAlive) {
    HttpAnswer.Whole answer =
        budget.hasRoomFor(wanted.body().length)
            ? wanted
            : HttpAnswer.refused(
                503, Refusal.OVERLOADED, "Too many answers are waiting to be read.");
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.valueOf(answer.status()),
            Unpooled.wrappedBuffer(answer.body()));
    setHeaders(response, answer.type(), keepAlive);
    answer.headers().forEach(response.headers()::set);
    HttpUtil.setContentLength(response, answer.body().length);
    closing |= !keepAlive;
    setTimer(limits.writeTime(), this::close);
    write(response, answer.body().length, keepAlive ? this::answerNext : this::finish);
  }

  private void send(HttpAnswer.Stream stream) {
    HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    setHeaders(response, "text/event-stream", false);
    closing = true; // the stream is the last answer, and ends with the connection
    write(response, 0, () -> {});
    Runnable unsubscribe =
        stream
            .subscribe()
            .apply(
                new HttpAnswer.Sink() {
                  private int writes;

                  @Override
                  public void send(byte[] bytes) {
                    if (!budget.hasRoomFor(bytes.length)) {
                      close();
                      return;
                    }
                    if (writes++ == 0) {
                      setTimer(limits.writeTime(), this::close);
                    }
                    write(
                        new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)),
                        bytes.length,
                        this::written);
                  }

                  private void written() {
                    if (--writes == 0) {
                      cancelTimer();
                    }
                  }

                  @Override
                  public void close() {
                    HttpConnection.this.close();
                  }
                });
    channel.closeFuture().addListener(_ -> unsubscribe.run());
  }

  private static void setHeaders(HttpResponse response, String type, boolean keepAlive) {
    SECURITY_HEADERS.forEach(response.headers()::set);
    response.headers().set("content-type", type);
    HttpUtil.setKeepAlive(response, keepAlive);
  }

  private void write(HttpObject message, int bytes, Runnable then) {
    budget.addUnsent(bytes);
    channel
        .writeAndFlush(message)
        .addListener(result -> {
          budget.addUnsent(-bytes);
          if (result.isSuccess()) {
            then.run();
          } else {
            close();
          }
        });
  }

  private void expectRequest() {
    idle = false;
    setTimer(
        limits.requestTime(),
        () ->
            refuse(
                408,
                Refusal.NOT_IN_TIME,
                "The request was not complete after " + limits.requestTime().toSeconds() + " s."));
  }

  private void refuseUnreadable(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      refuse(414, Refusal.TOO_LONG, "The request line may have " + limits.lineBytes() + " bytes.");
    } else if (cause instanceof TooLongHttpHeaderException) {
      refuse(431, Refusal.TOO_LONG, "The headers may have " + limits.headerBytes() + " bytes.");
    } else {
      refuse(
          400,
          Refusal.MALFORMED,
          "This is not HTTP/1.1. For https, set api.tls_cert and api.tls_key.");
    }
  }

  private void refuseBody() {
    refuse(413, Refusal.TOO_LONG, "The body may have " + limits.bodyBytes() + " bytes.");
  }

  private void refuseAsOverloaded() {
    refuse(
        503,
        Refusal.OVERLOADED,
        "Too many connections: the limits are %d in all and %d from one address."
            .formatted(limits.connections(), limits.perAddress()));
  }

  /**
   * Answers at once and closes. Behind another request's answer it would be taken for that one's.
   */
  private void refuse(int status, Refusal refusal, String message) {
    body = new ByteArrayOutputStream(0);
    if (answering) {
      close();
    } else {
      send(HttpAnswer.refused(status, refusal, message), false);
    }
  }

  private void finish() {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    var flushed = tls == null ? channel.newSucceededFuture() : tls.closeOutbound();
    flushed.addListener(_ -> {
      var _ = channel.shutdownOutput();
    });
    setTimer(LINGER, this::close);
  }

  private void close() {
    closing = true;
    var _ = channel.close();
  }

  private void setTimer(Duration delay, Runnable action) {
    cancelTimer();
    if (channel.isOpen()) {
      timer = channel.eventLoop().schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
