package dev.koi.drivers.mariadb.io;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.MemorySegment.ofArray;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * AES-GCM of the system's libcrypto 3, which the distributions' MariaDB needs too. Only the JVM's
 * second compiler uses the AES instructions, and a driver runs without it.
 */
@SuppressWarnings("restricted")
final class OpensslCipher implements FrameCipher {
  // From openssl/evp.h.
  private static final int GET_TAG = 0x10;
  private static final int SET_TAG = 0x11;

  private final SymbolLookup library = SymbolLookup.libraryLookup("libcrypto.so.3", Arena.global());
  private final MethodHandle algorithm = link("EVP_aes_256_gcm", FunctionDescriptor.of(ADDRESS));
  private final MethodHandle create = link("EVP_CIPHER_CTX_new", FunctionDescriptor.of(ADDRESS));
  private final MethodHandle free = link("EVP_CIPHER_CTX_free", FunctionDescriptor.ofVoid(ADDRESS));
  private final MethodHandle init =
      link("EVP_CipherInit_ex", status(ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
  private final MethodHandle update =
      link("EVP_CipherUpdate", status(ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
  private final MethodHandle finish = link("EVP_CipherFinal_ex", status(ADDRESS, ADDRESS, ADDRESS));
  private final MethodHandle control =
      link("EVP_CIPHER_CTX_ctrl", status(ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

  private OpensslCipher() {}

  /** Empty if the library is missing, or if its configuration offers no AES-GCM. */
  static Optional<FrameCipher> find() {
    try {
      FrameCipher cipher = new OpensslCipher();
      cipher.encrypt(new byte[32], new byte[12], new byte[1 + TAG_BYTES], 0, 1);
      return Optional.of(cipher);
    } catch (IllegalArgumentException | IllegalStateException _) {
      return Optional.empty();
    }
  }

  private static FunctionDescriptor status(MemoryLayout... arguments) {
    return FunctionDescriptor.of(JAVA_INT, arguments);
  }

  /** A critical call may use the arrays of the heap. OpenSSL keeps no pointer to them. */
  private MethodHandle link(String name, FunctionDescriptor type) {
    return Linker.nativeLinker()
        .downcallHandle(library.findOrThrow(name), type, Linker.Option.critical(true));
  }

  @Override
  public void encrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
    require(apply(true, key, nonce, ofArray(bytes).asSlice(offset), length) ? 1 : 0);
  }

  @Override
  public boolean decrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
    return apply(false, key, nonce, ofArray(bytes).asSlice(offset), length);
  }

  private boolean apply(
      boolean encrypts, byte[] key, byte[] nonce, MemorySegment text, int length) {
    MemorySegment tag = text.asSlice(length, TAG_BYTES);
    MemorySegment written = ofArray(new int[1]);
    try {
      MemorySegment aes = (MemorySegment) algorithm.invokeExact();
      MemorySegment context = (MemorySegment) create.invokeExact();
      require(context.equals(NULL) ? 0 : 1);
      try {
        int direction = encrypts ? 1 : 0;
        require(
            (int) init.invokeExact(context, aes, NULL, ofArray(key), ofArray(nonce), direction));
        require((int) update.invokeExact(context, text, written, text, length));
        if (!encrypts) {
          require((int) control.invokeExact(context, SET_TAG, TAG_BYTES, tag));
        }
        // GCM writes nothing in this call.
        return (int) finish.invokeExact(context, tag, written) == 1
            && (!encrypts || (int) control.invokeExact(context, GET_TAG, TAG_BYTES, tag) == 1);
      } finally {
        free.invokeExact(context);
      }
    } catch (Throwable e) {
      throw new IllegalStateException("AES-GCM of libcrypto failed", e);
    }
  }

  private static void require(int status) {
    if (status != 1) {
      throw new IllegalStateException("libcrypto returned " + status);
    }
  }
}
