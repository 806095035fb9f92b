package dev.koi.node.http;

import dev.koi.config.ApiConfig;
import dev.koi.config.EtcdConfig;
import dev.koi.config.tls.Certificates;
import dev.koi.config.tls.CertifiedKey;
import dev.koi.config.tls.CertifiedKey.Pem;
import dev.koi.config.tls.CredentialFiles;
import dev.koi.node.log.Words;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server's certificate and key.
 *
 * @param names the host names that the certificate is for
 * @param files what it was made from
 */
record TlsIdentity(SslContext context, List<String> names, List<Pem> files) {

  private static final Integer DNS_NAME = 2;
  private static final int SESSIONS = 256;

  /**
   * Null if the configuration names neither file.
   *
   * @param current is returned while the files are the same, and is not replaced by a certificate
   *     that has expired
   */
  static @Nullable TlsIdentity load(ApiConfig api, @Nullable TlsIdentity current)
      throws IOException {
    String certificateFile = api.tlsCert();
    String keyFile = api.tlsKey();
    if (certificateFile == null && keyFile == null) {
      return null;
    }
    if (certificateFile == null || keyFile == null) {
      throw new IOException("api.tls_cert and api.tls_key must both be set");
    }
    Pem certificate = read(CredentialFiles.API_CERTIFICATE, certificateFile);
    Pem key = read(CredentialFiles.API_KEY, keyFile);
    if (current != null && current.files().equals(List.of(certificate, key))) {
      return current;
    }
    try {
      CertifiedKey pair = CertifiedKey.of(certificate, key);
      String invalid = Certificates.invalidity(pair.certificate(), Instant.now());
      if (invalid != null && current != null) {
        throw new IOException(certificate + " " + invalid);
      }
      SslContext context =
          SslContextBuilder.forServer(pair.key(), pair.chain())
              .sslProvider(SslProvider.JDK)
              .protocols("TLSv1.3", "TLSv1.2")
              .sessionCacheSize(SESSIONS)
              .build();
      return new TlsIdentity(context, names(pair.certificate()), List.of(certificate, key));
    } catch (CertifiedKey.Unusable e) {
      throw new IOException(e.getMessage(), e);
    } catch (CertificateParsingException e) {
      throw new IOException(certificate + " has unreadable host names: " + e.getMessage(), e);
    }
  }

  private static Pem read(String setting, String file) throws IOException {
    try {
      return new Pem(setting, file, EtcdConfig.Credentials.read(Path.of(file)));
    } catch (IOException e) {
      throw new IOException(setting + ": " + Words.of(e), e);
    }
  }

  private static List<String> names(X509Certificate certificate)
      throws CertificateParsingException {
    Collection<List<?>> entries = certificate.getSubjectAlternativeNames();
    return entries == null
        ? List.of()
        : entries.stream()
            .filter(e -> DNS_NAME.equals(e.get(0)))
            .map(e -> e.get(1).toString())
            .toList();
  }
}
