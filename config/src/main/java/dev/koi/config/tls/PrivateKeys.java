package dev.koi.config.tls;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a PEM key. Java reads only PKCS #8, while cfssl, kubeadm and {@code openssl ecparam} write
 * PKCS #1 and SEC 1. Those become PKCS #8 when they are wrapped with the certificate's algorithm.
 */
final class PrivateKeys {

  private static final Pattern PEM =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]++)-----END");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

  private PrivateKeys() {}

  /** The key of this certified public key, which the setting names. */
  static PrivateKey parse(String pem, PublicKey certified, String setting)
      throws GeneralSecurityException {
    Matcher block = PEM.matcher(pem);
    if (!block.find()) {
      throw new InvalidKeyException(
          pem.contains("ENCRYPTED")
              ? "the key is encrypted; decrypt it with `openssl pkey`"
              : "no PEM key");
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(block.group(2));
      byte[] pkcs8 =
          block.group(1) == null
              ? der
              : element(SEQUENCE, VERSION_0, algorithm(certified), element(OCTET_STRING, der));
      PrivateKey key =
          KeyFactory.getInstance(certified.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      requirePair(key, certified);
      return key;
    } catch (IllegalArgumentException | InvalidKeySpecException | SignatureException e) {
      throw new InvalidKeyException("the key is damaged, or does not belong to " + setting, e);
    }
  }

  private static void requirePair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    if (key instanceof RSAKey own && certified instanceof RSAKey other) { // RSASSA-PSS too
      if (!own.getModulus().equals(other.getModulus())) {
        throw new SignatureException("the certificate has another key");
      }
      return;
    }
    Signature signature =
        Signature.getInstance(
            certified.getAlgorithm().equals("EC") ? "SHA256withECDSA" : certified.getAlgorithm());
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    if (!signature.verify(signed)) {
      throw new SignatureException("the certificate has another key");
    }
  }

  /**
   * The AlgorithmIdentifier: the first element of a SubjectPublicKeyInfo, shorter than 128 bytes.
   */
  private static byte[] algorithm(PublicKey key) {
    byte[] info = key.getEncoded();
    int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
    return Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
  }

  /** A DER element of less than 64 KiB. */
  private static byte[] element(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
