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
  private static final Optional<SymbolLookup> LIBRARY = library();
  static final boolean INSTALLED = LIBRARY.isPresent();

  // From openssl/evp.h.
  private static final int GET_TAG = 0x10;
  private static final int SET_TAG = 0x11;

  private static final class Evp {
    static final MethodHandle AES = link("EVP_aes_256_gcm", FunctionDescriptor.of(ADDRESS));
    static final MethodHandle NEW = link("EVP_CIPHER_CTX_new", FunctionDescriptor.of(ADDRESS));
    static final MethodHandle FREE =
        link("EVP_CIPHER_CTX_free", FunctionDescriptor.ofVoid(ADDRESS));
    static final MethodHandle INIT =
        link("EVP_CipherInit_ex", status(ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
    static final MethodHandle UPDATE =
        link("EVP_CipherUpdate", status(ADDRESS, ADDRESS, ADDRESS, ADDRESS, JAVA_INT));
    static final MethodHandle FINAL = link("EVP_CipherFinal_ex", status(ADDRESS, ADDRESS, ADDRESS));
    static final MethodHandle CONTROL =
        link("EVP_CIPHER_CTX_ctrl", status(ADDRESS, JAVA_INT, JAVA_INT, ADDRESS));

    private Evp() {}

    private static FunctionDescriptor status(MemoryLayout... arguments) {
      return FunctionDescriptor.of(JAVA_INT, arguments);
    }

    /** A critical call may use the arrays of the heap. OpenSSL keeps no pointer to them. */
    private static MethodHandle link(String name, FunctionDescriptor type) {
      return Linker.nativeLinker()
          .downcallHandle(
              LIBRARY.orElseThrow().findOrThrow(name), type, Linker.Option.critical(true));
    }
  }

  private static Optional<SymbolLookup> library() {
    try {
      return Optional.of(SymbolLookup.libraryLookup("libcrypto.so.3", Arena.global()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  @Override
  public void encrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
    require(apply(true, key, nonce, ofArray(bytes).asSlice(offset), length) ? 1 : 0);
  }

  @Override
  public boolean decrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
    return apply(false, key, nonce, ofArray(bytes).asSlice(offset), length);
  }

  private static boolean apply(
      boolean encrypts, byte[] key, byte[] nonce, MemorySegment text, int length) {
    MemorySegment tag = text.asSlice(length, TAG_BYTES);
    MemorySegment written = ofArray(new int[1]);
    try {
      MemorySegment aes = (MemorySegment) Evp.AES.invokeExact();
      MemorySegment context = (MemorySegment) Evp.NEW.invokeExact();
      require(context.equals(NULL) ? 0 : 1);
      try {
        int direction = encrypts ? 1 : 0;
        require(
            (int)
                Evp.INIT.invokeExact(context, aes, NULL, ofArray(key), ofArray(nonce), direction));
        require((int) Evp.UPDATE.invokeExact(context, text, written, text, length));
        if (!encrypts) {
          require((int) Evp.CONTROL.invokeExact(context, SET_TAG, TAG_BYTES, tag));
        }
        // GCM writes nothing in this call.
        return (int) Evp.FINAL.invokeExact(context, tag, written) == 1
            && (!encrypts || (int) Evp.CONTROL.invokeExact(context, GET_TAG, TAG_BYTES, tag) == 1);
      } finally {
        Evp.FREE.invokeExact(context);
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
