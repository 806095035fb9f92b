package dev.koi.node.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import dev.koi.wire.seal.Gcm;
import dev.koi.wire.seal.Header;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * AES-GCM of the system's OpenSSL (libcrypto 3), where it is installed.
 *
 * <p>Only the JVM's second compiler knows the processor's instructions for it, and our daemon has none, for
 * the sake of memory (tools/flags.sh). So there the runtime's own takes 15 us for a heartbeat and 110 for a
 * full datagram, and this 1.5 and 3. The second compiler for the cipher alone was tried too: the JVM then
 * counts in all other code, which costs 17 MB and more time than is won.
 */
@SuppressWarnings("restricted") // a library's functions have no other door
final class SystemGcm implements Gcm {

  private static final int TAG = 16;
  private static final int HEADER = Header.OVERHEAD - TAG;
  private static final int NONCE = 12;
  private static final ValueLayout.OfLong COUNTER = JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  // Of openssl/evp.h.
  private static final int GET_TAG = 0x10;
  private static final int SET_TAG = 0x11;

  private static final @Nullable SystemGcm FOUND = load();

  /** Constants, or each call would look for its way anew. Where there is no library there are none. */
  private static final class Evp {

    static final SymbolLookup LIBRARY = SymbolLookup.libraryLookup("libcrypto.so.3", Arena.global());
    static final MethodHandle INIT =
        link("EVP_CipherInit_ex", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT);
    static final MethodHandle UPDATE =
        link("EVP_CipherUpdate", ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT);
    static final MethodHandle END = link("EVP_CipherFinal_ex", ADDRESS, ADDRESS, ADDRESS);
    static final MethodHandle CONTROL =
        link("EVP_CIPHER_CTX_ctrl", ADDRESS, JAVA_INT, JAVA_INT, ADDRESS);

    private Evp() {}

    private static MethodHandle link(String name, MemoryLayout... arguments) {
      // Critical: without the thread's change of state. No call here takes longer than some microseconds.
      return Linker.nativeLinker()
          .downcallHandle(
              LIBRARY.findOrThrow(name),
              FunctionDescriptor.of(JAVA_INT, arguments),
              Linker.Option.critical(false));
    }

    /** What a function without arguments makes. */
    static MemorySegment made(String name) throws Throwable {
      MethodHandle maker =
          Linker.nativeLinker()
              .downcallHandle(LIBRARY.findOrThrow(name), FunctionDescriptor.of(ADDRESS));
      return (MemorySegment) maker.invokeExact();
    }
  }

  /** One that seals and one that opens: each remembers the key that it had last. */
  private final MemorySegment sealing;

  private final MemorySegment opening;
  private @Nullable SecretKey sealsWith;
  private @Nullable SecretKey opensWith;

  private final MemorySegment secret = Arena.global().allocate(32);
  private final MemorySegment nonce = Arena.global().allocate(NONCE, 8);
  private final MemorySegment count = Arena.global().allocate(JAVA_INT);
  private final MemorySegment in = Arena.global().allocate(Header.MAX_DATAGRAM);
  private final MemorySegment out = Arena.global().allocate(Header.MAX_DATAGRAM);

  private SystemGcm() throws Throwable {
    sealing = context(1);
    opening = context(0);
  }

  private static MemorySegment context(int seals) throws Throwable {
    MemorySegment context = Evp.made("EVP_CIPHER_CTX_new");
    MemorySegment cipher = Evp.made("EVP_aes_256_gcm");
    MemorySegment none = MemorySegment.NULL;
    require((int) Evp.INIT.invokeExact(context, cipher, none, none, none, seals));
    return context;
  }

  /** Null if the system has none. The same for all who ask: they are one thread. */
  static @Nullable Gcm found() {
    return FOUND;
  }

  /** What is loaded must seal as the runtime does, or it is not used. */
  private static @Nullable SystemGcm load() {
    try {
      SystemGcm loaded = new SystemGcm();
      byte[] plain = {1, 2, 3};
      SecretKey key = new SecretKeySpec(new byte[32], "AES");
      byte[] ours = new byte[Header.OVERHEAD + plain.length];
      byte[] theirs = ours.clone();
      loaded.seal(key, 1, plain, ours);
      Gcm.ofRuntime().seal(key, 1, plain, theirs);
      boolean same = Arrays.equals(ours, theirs) && Arrays.equals(plain, loaded.open(key, 1, ours));
      return same ? loaded : null;
    } catch (Throwable _) { // no such library, no such function, or one that refuses
      return null;
    }
  }

  @Override
  public synchronized void seal(SecretKey key, long counter, byte[] plain, byte[] datagram) {
    try {
      begin(sealing, key.equals(sealsWith) ? null : key, counter, 1);
      sealsWith = key;
      MemorySegment.copy(datagram, 0, in, JAVA_BYTE, 0, HEADER);
      MemorySegment.copy(plain, 0, in, JAVA_BYTE, HEADER, plain.length);
      pass(sealing, plain.length);
      require((int) Evp.END.invokeExact(sealing, out, count));
      require((int) Evp.CONTROL.invokeExact(sealing, GET_TAG, TAG, out.asSlice(plain.length)));
      MemorySegment.copy(out, JAVA_BYTE, 0, datagram, HEADER, plain.length + TAG);
    } catch (Throwable e) {
      throw new IllegalStateException("AES-GCM refused to seal", e);
    }
  }

  @Override
  public synchronized byte @Nullable [] open(SecretKey key, long counter, byte[] datagram) {
    try {
      begin(opening, key.equals(opensWith) ? null : key, counter, 0);
      opensWith = key;
      int length = datagram.length - Header.OVERHEAD;
      MemorySegment.copy(datagram, 0, in, JAVA_BYTE, 0, datagram.length);
      pass(opening, length);
      require((int) Evp.CONTROL.invokeExact(opening, SET_TAG, TAG, in.asSlice(HEADER + length)));
      if ((int) Evp.END.invokeExact(opening, out, count) != 1) {
        return null;
      }
      byte[] plain = new byte[length];
      MemorySegment.copy(out, JAVA_BYTE, 0, plain, 0, length);
      return plain;
    } catch (Throwable e) {
      throw new IllegalStateException("AES-GCM refused to open", e);
    }
  }

  /** With this key from now on; null: with the one before. */
  private void begin(MemorySegment context, @Nullable SecretKey key, long counter, int seals)
      throws Throwable {
    MemorySegment none = MemorySegment.NULL;
    MemorySegment fresh = none;
    if (key != null) {
      fresh = secret.copyFrom(MemorySegment.ofArray(key.getEncoded()));
    }
    nonce.set(COUNTER, 4, counter);
    require((int) Evp.INIT.invokeExact(context, none, none, fresh, nonce, seals));
  }

  /** The header is covered, what follows it goes through the cipher. */
  private void pass(MemorySegment context, int length) throws Throwable {
    require((int) Evp.UPDATE.invokeExact(context, MemorySegment.NULL, count, in, HEADER));
    require((int) Evp.UPDATE.invokeExact(context, out, count, in.asSlice(HEADER), length));
  }

  private static void require(int done) {
    if (done != 1) {
      throw new IllegalStateException("libcrypto answers " + done);
    }
  }
}
