package dev.koi.config.join;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Objects;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** X25519 and AES-GCM for the join exchange. Every key seals one message, so the nonce is zero. */
final class JoinCrypto {

  static final int KEY_BYTES = 32;

  private static final int TAG_BITS = 128;
  private static final int NONCE_BYTES = 12;

  private JoinCrypto() {}

  static byte[] publicKey(byte[] privateKey) {
    byte[] basePoint = new byte[KEY_BYTES];
    basePoint[0] = 9;
    return Objects.requireNonNull(agree(privateKey, basePoint));
  }

  /** The shared secret; null if the public key is a point of small order. */
  static byte @Nullable [] agree(byte[] privateKey, byte[] publicKey) {
    byte[] bigEndian = new byte[KEY_BYTES];
    for (int i = 0; i < KEY_BYTES; i++) {
      bigEndian[i] = publicKey[KEY_BYTES - 1 - i];
    }
    try {
      KeyFactory keys = KeyFactory.getInstance("X25519");
      KeyAgreement agreement = KeyAgreement.getInstance("X25519");
      NamedParameterSpec curve = NamedParameterSpec.X25519;
      agreement.init(keys.generatePrivate(new XECPrivateKeySpec(curve, privateKey)));
      agreement.doPhase(
          keys.generatePublic(new XECPublicKeySpec(curve, new BigInteger(1, bigEndian))), true);
      return agreement.generateSecret();
    } catch (InvalidKeyException _) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks X25519", e);
    }
  }

  static byte[] seal(byte[] key, byte[] plain) {
    return Objects.requireNonNull(crypt(Cipher.ENCRYPT_MODE, key, plain));
  }

  /** Null if it was sealed with another key, or changed. */
  static byte @Nullable [] open(byte[] key, byte[] sealed) {
    return sealed.length < TAG_BITS / Byte.SIZE ? null : crypt(Cipher.DECRYPT_MODE, key, sealed);
  }

  private static byte @Nullable [] crypt(int mode, byte[] key, byte[] bytes) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(key, "AES"),
          new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]));
      return cipher.doFinal(bytes);
    } catch (AEADBadTagException _) {
      return null;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks AES-GCM", e);
    }
  }
}
