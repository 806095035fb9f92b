package dev.koi.config.tls;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/** A certificate chain with the key that belongs to its first certificate. */
public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {

  /**
   * A file that a key of koi.conf names.
   *
   * @param setting such as {@code api.tls_cert}
   */
  public record Pem(String setting, String file, String text) {

    /** Its certificates. */
    public List<X509Certificate> certificates() throws Unusable {
      try {
        return Certificates.parse(text);
      } catch (CertificateException e) {
        throw new Unusable(setting, file + " holds no PEM certificate: " + e.getMessage());
      }
    }

    /** Without the text, which may be secret. */
    @Override
    public String toString() {
      return setting + ": " + file;
    }
  }

  /** The content of a file cannot be used. The message begins with the setting. */
  public static final class Unusable extends Exception {

    private static final long serialVersionUID = 1;

    private final String setting;
    private final String detail;

    Unusable(String setting, String detail) {
      super(setting + ": " + detail);
      this.setting = setting;
      this.detail = detail;
    }

    String setting() {
      return setting;
    }

    String detail() {
      return detail;
    }
  }

  public static CertifiedKey of(Pem certificate, Pem key) throws Unusable {
    List<X509Certificate> chain = certificate.certificates();
    try {
      return new CertifiedKey(
          chain,
          PrivateKeys.parse(key.text(), chain.getFirst().getPublicKey(), certificate.setting()));
    } catch (GeneralSecurityException e) {
      throw new Unusable(key.setting(), key.file() + ": " + e.getMessage());
    }
  }

  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** Without the key. */
  @Override
  public String toString() {
    return certificate().getSubjectX500Principal().toString();
  }
}
