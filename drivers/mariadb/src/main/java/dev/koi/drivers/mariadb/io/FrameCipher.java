package dev.koi.drivers.mariadb.io;

import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-256-GCM with a nonce of 12 bytes, in place. The tag follows the text in the same array. */
interface FrameCipher {
  int TAG_BYTES = 16;

  void encrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length);

  /** Returns false if the tag does not match. The bytes must then not be used. */
  boolean decrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length);

  static FrameCipher fastest() {
    return OpensslCipher.find().orElseGet(OfRuntime::new);
  }

  /** The Java runtime's implementation. */
  final class OfRuntime implements FrameCipher {
    @Override
    public void encrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
      try {
        cipher(Cipher.ENCRYPT_MODE, key, nonce).doFinal(bytes, offset, length, bytes, offset);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM cannot encrypt", e);
      }
    }

    @Override
    public boolean decrypt(byte[] key, byte[] nonce, byte[] bytes, int offset, int length) {
      try {
        cipher(Cipher.DECRYPT_MODE, key, nonce)
            .doFinal(bytes, offset, length + TAG_BYTES, bytes, offset);
        return true;
      } catch (AEADBadTagException _) {
        return false;
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("AES-GCM cannot decrypt", e);
      }
    }

    private static Cipher cipher(int mode, byte[] key, byte[] nonce)
        throws GeneralSecurityException {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * 8, nonce));
      return cipher;
    }
  }
}
