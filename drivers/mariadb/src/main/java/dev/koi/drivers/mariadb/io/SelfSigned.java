package dev.koi.drivers.mariadb.io;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.koi.drivers.kit.contract.Failure;
import dev.koi.drivers.kit.contract.Text;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Encodes a self-signed X.509 certificate that never expires. Java has no public API for that. */
final class SelfSigned {
  private static final int BITS = 0x03;
  private static final int TEXT = 0x0c;
  private static final int SHORT_TIME = 0x17;
  private static final int LONG_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int SET = 0x31;
  private static final byte[] SERIAL_ONE = HexFormat.of().parseHex("020101");
  private static final byte[] COMMON_NAME = HexFormat.of().parseHex("0603550403");
  private static final byte[] ECDSA_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

  private SelfSigned() {}

  /** The certificate and its new private key, as PEM. */
  static String generate() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      KeyPair keys = generator.generateKeyPair();
      byte[] name =
          der(SEQUENCE, der(SET, der(SEQUENCE, COMMON_NAME, der(TEXT, "MariaDB Server"))));
      byte[] validity =
          der(SEQUENCE, der(SHORT_TIME, "000101000000Z"), der(LONG_TIME, "99991231235959Z"));
      byte[] body =
          der(
              SEQUENCE,
              SERIAL_ONE,
              ECDSA_SHA256,
              name,
              validity,
              name,
              keys.getPublic().getEncoded());
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(keys.getPrivate());
      signature.update(body);
      byte[] signed = der(SEQUENCE, body, ECDSA_SHA256, der(BITS, new byte[1], signature.sign()));
      return pem("CERTIFICATE", signed) + pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    } catch (GeneralSecurityException e) {
      throw new Failure("Cannot generate a certificate: " + e.getMessage(), e);
    }
  }

  private static byte[] der(int tag, String text) {
    return der(tag, text.getBytes(US_ASCII));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static String pem(String kind, byte[] bytes) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return Text.ofLines(
        List.of("-----BEGIN " + kind + "-----", text, "-----END " + kind + "-----"));
  }
}
