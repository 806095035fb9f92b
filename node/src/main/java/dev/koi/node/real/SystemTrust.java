package dev.koi.node.real;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.koi.config.tls.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The certificate authorities of the distribution, as read at one moment. The Java runtime in koi's
 * packages has a list of its own, which {@code update-ca-certificates} does not change.
 *
 * @param file null if the system has no bundle; then the runtime's list counts
 */
public record SystemTrust(@Nullable Path file, String pem) {

  /** Of Debian and Arch, Fedora and RHEL, SUSE, and Alpine. */
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/ssl/cert.pem");

  /** The runtime's own list. */
  public static final SystemTrust RUNTIME = new SystemTrust(null, "");

  /** It blocks. {@code SSL_CERT_FILE} names another bundle, as it does for OpenSSL. */
  public static SystemTrust read() throws IOException {
    if (System.getProperty("javax.net.ssl.trustStore") != null) {
      return RUNTIME;
    }
    String named = System.getenv("SSL_CERT_FILE");
    Path file =
        named != null && !named.isEmpty()
            ? Path.of(named)
            : BUNDLES.stream().map(Path::of).filter(Files::isRegularFile).findFirst().orElse(null);
    return file == null ? RUNTIME : new SystemTrust(file, Files.readString(file, ISO_8859_1));
  }

  public TrustManagerFactory trustManagers() throws IOException {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(file == null ? null : authorities());
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IOException(this + " cannot be used: " + e.getMessage(), e);
    }
  }

  private KeyStore authorities() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    CertificateException unread = new CertificateException("it holds no PEM certificate");
    for (String block : Certificates.blocks(pem)) {
      try {
        store.setCertificateEntry("ca" + store.size(), Certificates.parse(block).getFirst());
      } catch (CertificateException e) {
        unread = e; // one authority that Java cannot read must not disable the others
      }
    }
    if (store.size() == 0) {
      throw unread;
    }
    return store;
  }

  @Override
  public String toString() {
    return "the certificate authorities in " + (file == null ? "the Java runtime" : file);
  }
}
