package dev.koi.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.wire.config.EtcdConfig;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * Builds the client's TLS context. gRPC checks a member's certificate against the endpoint's host.
 */
final class TlsContexts {

  private TlsContexts() {}

  static SslContext of(ClientSettings settings) throws UnusableSettings {
    EtcdConfig.Credentials files = settings.config().credentials();
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    if (files.tlsCa() != null) {
      builder.trustManager(certificates(settings, "store.tls_ca", files.tlsCa()));
    }
    if (files.tlsCert() != null && files.tlsKey() != null) {
      List<X509Certificate> chain = certificates(settings, "store.tls_cert", files.tlsCert());
      try {
        String pem = settings.text(files.tlsKey(), Cause.TLS);
        builder.keyManager(PrivateKeys.parse(pem, chain.getFirst().getPublicKey()), chain);
      } catch (GeneralSecurityException e) {
        throw new UnusableSettings(
            Cause.TLS, "store.tls_key: " + files.tlsKey() + ": " + e.getMessage());
      }
    }
    try {
      return builder.build();
    } catch (SSLException e) {
      throw new UnusableSettings(Cause.TLS, Failures.innermostMessage(e));
    }
  }

  private static List<X509Certificate> certificates(
      ClientSettings settings, String key, String file) throws UnusableSettings {
    byte[] pem = settings.text(file, Cause.TLS).getBytes(UTF_8);
    String problem = key + ": " + file + " holds no PEM certificate";
    try {
      List<X509Certificate> found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (found.isEmpty()) {
        throw new UnusableSettings(Cause.TLS, problem);
      }
      return found;
    } catch (CertificateException e) {
      throw new UnusableSettings(Cause.TLS, problem + ": " + e.getMessage());
    }
  }
}
