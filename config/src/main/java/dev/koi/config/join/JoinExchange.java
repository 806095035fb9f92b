package dev.koi.config.join;

import dev.koi.core.collect.Bytes;
import dev.koi.wire.seal.Hashes;
import dev.koi.wire.seal.Header;
import dev.koi.wire.seal.KeyRing;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The datagrams between {@code koi join} and a node; docs/internals/wire.md has the layout. The
 * token's secret authenticates both sides. A grant is also encrypted under an ephemeral X25519
 * secret, so that a spent token and a recording of the exchange do not reveal the cluster key.
 */
public final class JoinExchange {

  private static final int REQUEST_MAGIC = 0x4b4f4a01;
  private static final int ANSWER_MAGIC = 0x6b6f6a01;
  private static final int KEY = JoinCrypto.KEY_BYTES;
  private static final int REQUEST_HEADER = Integer.BYTES + 2 * Long.BYTES + KEY;
  private static final int ANSWER_HEADER = Integer.BYTES + 3 + KEY;
  private static final int PART_BYTES = Header.MAX_SMALL_DATAGRAM - ANSWER_HEADER;

  private static final byte UNKNOWN_TOKEN = 0;
  private static final byte UNDER_TOKEN = 1;
  private static final byte UNDER_AGREEMENT = 2;

  private JoinExchange() {}

  /** Costs a few comparisons, for it is asked of every datagram. */
  public static boolean isRequest(byte[] datagram) {
    return datagram.length > REQUEST_HEADER
        && datagram[2] == 'J'
        && ByteBuffer.wrap(datagram).getInt() == REQUEST_MAGIC;
  }

  /**
   * The node's side: the request in a datagram that {@link #isRequest}; null if it is not
   * authentic.
   */
  public static @Nullable Received receive(byte[] datagram, KeyRing ring) {
    ByteBuffer in = ByteBuffer.wrap(datagram).position(Integer.BYTES);
    long id = in.getLong();
    long expires = in.getLong();
    byte[] joinerKey = take(in, KEY);
    JoinToken token = new JoinToken(id, expires, JoinToken.secret(ring, id, expires), List.of());
    byte[] plain = JoinCrypto.open(requestKey(token, joinerKey), take(in, in.remaining()));
    JoinRequest request = plain == null ? null : JoinCodec.request(plain);
    return request == null ? null : new Received(token, request, Bytes.wrap(joinerKey));
  }

  /** The answer to a request that is not authentic. It is shorter than the request. */
  public static byte[] unknownToken(byte[] request) {
    return part(
        UNKNOWN_TOKEN, 0, 1, Arrays.copyOfRange(request, REQUEST_HEADER - KEY, REQUEST_HEADER));
  }

  /** An authentic request. {@code joinerKey} is the same in its repetitions. */
  public record Received(JoinToken token, JoinRequest request, Bytes joinerKey) {

    /**
     * The datagrams of an answer. {@code random} fills an array with bytes that nobody can guess.
     */
    public List<byte[]> answer(JoinAnswer answer, Consumer<byte[]> random) {
      byte[] drawn = new byte[KEY];
      random.accept(drawn);
      boolean agreed = answer instanceof JoinAnswer.Granted;
      byte[] nodeKey = agreed ? JoinCrypto.publicKey(drawn) : drawn;
      byte[] shared = agreed ? JoinCrypto.agree(drawn, joinerKey.toArray()) : new byte[KEY];
      if (shared == null) {
        return List.of();
      }
      byte[] key = answerKey(token, joinerKey.toArray(), nodeKey, shared);
      byte[] sealed = JoinCrypto.seal(key, JoinCodec.encode(answer));
      int count = Math.ceilDiv(sealed.length, PART_BYTES);
      List<byte[]> datagrams = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        byte[] head = part(agreed ? UNDER_AGREEMENT : UNDER_TOKEN, i, count, nodeKey);
        int length = Math.min(PART_BYTES, sealed.length - i * PART_BYTES);
        datagrams.add(
            ByteBuffer.allocate(head.length + length)
                .put(head)
                .put(sealed, i * PART_BYTES, length)
                .array());
      }
      return List.copyOf(datagrams);
    }
  }

  /** The joiner's side of one exchange. */
  public static final class Joiner {

    private static final int MAX_PARTIAL_ANSWERS = 16;

    private final JoinToken token;
    private final byte[] privateKey = new byte[KEY];
    private final byte[] publicKey;
    private final byte[] datagram;

    /** The parts that have come, by the node's key of their answer. */
    private final Map<Bytes, SortedMap<Integer, byte[]>> parts = new HashMap<>();

    public Joiner(JoinToken token, JoinRequest request, Consumer<byte[]> random) {
      this.token = token;
      random.accept(privateKey);
      publicKey = JoinCrypto.publicKey(privateKey);
      byte[] sealed = JoinCrypto.seal(requestKey(token, publicKey), JoinCodec.encode(request));
      ByteBuffer out = ByteBuffer.allocate(REQUEST_HEADER + sealed.length).putInt(REQUEST_MAGIC);
      datagram =
          out.putLong(token.id()).putLong(token.expires()).put(publicKey).put(sealed).array();
    }

    /** What to send until an answer comes. */
    public byte[] request() {
      return datagram.clone();
    }

    /** The answer that this datagram completes; null if there is none. */
    public @Nullable JoinAnswer receive(byte[] answer) {
      ByteBuffer in = ByteBuffer.wrap(answer);
      if (answer.length < ANSWER_HEADER || in.getInt() != ANSWER_MAGIC) {
        return null;
      }
      byte kind = in.get();
      int index = Byte.toUnsignedInt(in.get());
      int count = Byte.toUnsignedInt(in.get());
      byte[] nodeKey = take(in, KEY);
      if (kind == UNKNOWN_TOKEN) {
        return Arrays.equals(nodeKey, publicKey) ? new JoinAnswer.UnknownToken() : null;
      }
      if (parts.size() > MAX_PARTIAL_ANSWERS) {
        parts.clear();
      }
      SortedMap<Integer, byte[]> known =
          parts.computeIfAbsent(Bytes.wrap(nodeKey), _ -> new TreeMap<>());
      known.put(index, take(in, in.remaining()));
      if (known.size() < count) {
        return null;
      }
      parts.remove(Bytes.wrap(nodeKey));
      ByteArrayOutputStream sealed = new ByteArrayOutputStream();
      known.values().forEach(sealed::writeBytes);
      byte[] shared =
          kind == UNDER_AGREEMENT ? JoinCrypto.agree(privateKey, nodeKey) : new byte[KEY];
      byte[] plain =
          shared == null
              ? null
              : JoinCrypto.open(answerKey(token, publicKey, nodeKey, shared), sealed.toByteArray());
      return plain == null ? null : JoinCodec.answer(plain);
    }
  }

  private static byte[] requestKey(JoinToken token, byte[] joinerKey) {
    return Hashes.hmac(token.secret().toArray(), "koi join request", joinerKey);
  }

  private static byte[] answerKey(
      JoinToken token, byte[] joinerKey, byte[] nodeKey, byte[] shared) {
    return Hashes.hmac(token.secret().toArray(), "koi join answer", joinerKey, nodeKey, shared);
  }

  private static byte[] part(byte kind, int index, int count, byte[] key) {
    ByteBuffer out = ByteBuffer.allocate(ANSWER_HEADER).putInt(ANSWER_MAGIC);
    return out.put(kind).put((byte) index).put((byte) count).put(key).array();
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
