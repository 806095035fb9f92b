package dev.koi.node.http;

import dev.koi.wire.config.ApiConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The server's certificate and key.
 *
 * @param names the host names that the certificate is for
 */
record TlsIdentity(SslContext context, List<String> names) {

  private static final Integer DNS_NAME = 2;
  private static final int SESSIONS = 256;

  /** Null if the configuration names neither file. */
  static @Nullable TlsIdentity load(ApiConfig api) throws IOException {
    String certificate = api.tlsCert();
    String key = api.tlsKey();
    if (certificate == null && key == null) {
      return null;
    }
    if (certificate == null || key == null) {
      throw new IOException("api.tls_cert and api.tls_key must both be set");
    }
    List<String> names = names(Path.of(certificate));
    try {
      SslContext context =
          SslContextBuilder.forServer(Path.of(certificate).toFile(), Path.of(key).toFile())
              .sslProvider(SslProvider.JDK)
              .protocols("TLSv1.3", "TLSv1.2")
              .sessionCacheSize(SESSIONS)
              .build();
      return new TlsIdentity(context, names);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "api.tls_key: "
              + key
              + " is not a readable, unencrypted PKCS #8 key; `openssl pkey -in KEY` converts other"
              + " forms",
          e);
    }
  }

  private static List<String> names(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      Collection<List<?>> entries = certificate.getSubjectAlternativeNames();
      return entries == null
          ? List.of()
          : entries.stream()
              .filter(e -> DNS_NAME.equals(e.get(0)))
              .map(e -> e.get(1).toString())
              .toList();
    } catch (CertificateException | IOException e) {
      throw new IOException("api.tls_cert: " + file + " is not a readable PEM certificate", e);
    }
  }
}
