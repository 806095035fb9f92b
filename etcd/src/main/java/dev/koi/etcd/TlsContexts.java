package dev.koi.etcd;

import dev.koi.config.EtcdConfig;
import dev.koi.config.tls.Certificates;
import dev.koi.config.tls.CertifiedKey;
import dev.koi.config.tls.CertifiedKey.Pem;
import dev.koi.core.etcd.EtcdFailure.Cause;
import dev.koi.node.log.Words;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.time.Instant;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Builds the client's TLS context. gRPC checks a member's certificate against the endpoint's host.
 */
final class TlsContexts {

  private TlsContexts() {}

  static SslContext of(ClientSettings settings) throws UnusableSettings {
    EtcdConfig.Credentials files = settings.config().credentials();
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    try {
      if (files.tlsCa() != null) {
        builder.trustManager(pem(settings, "store.tls_ca", files.tlsCa()).certificates());
      } else {
        builder.trustManager(settings.systemTrust().trustManagers());
      }
      CertifiedKey identity = identity(settings);
      if (identity != null) {
        builder.keyManager(identity.key(), identity.chain());
      }
      return builder.build();
    } catch (CertifiedKey.Unusable e) {
      throw new UnusableSettings(Cause.TLS, String.valueOf(e.getMessage()));
    } catch (SSLException e) {
      throw new UnusableSettings(Cause.TLS, Failures.innermostMessage(e));
    } catch (IOException e) {
      throw new UnusableSettings(Cause.TLS, Words.of(e));
    }
  }

  /** Refuses a new client certificate that etcd would not accept today. */
  static void requireValid(ClientSettings next, ClientSettings inUse) throws UnusableSettings {
    String file = next.config().credentials().tlsCert();
    if (file == null || inUse.texts().containsValue(next.text(file, Cause.TLS))) {
      return;
    }
    Pem pem = pem(next, "store.tls_cert", file);
    try {
      String invalid = Certificates.invalidity(pem.certificates().getFirst(), Instant.now());
      if (invalid != null) {
        throw new UnusableSettings(Cause.TLS, pem + " " + invalid);
      }
    } catch (CertifiedKey.Unusable e) {
      throw new UnusableSettings(Cause.TLS, String.valueOf(e.getMessage()));
    }
  }

  private static @Nullable CertifiedKey identity(ClientSettings settings)
      throws UnusableSettings, CertifiedKey.Unusable {
    EtcdConfig.Credentials files = settings.config().credentials();
    return files.tlsCert() == null || files.tlsKey() == null
        ? null
        : CertifiedKey.of(
            pem(settings, "store.tls_cert", files.tlsCert()),
            pem(settings, "store.tls_key", files.tlsKey()));
  }

  private static Pem pem(ClientSettings settings, String setting, String file)
      throws UnusableSettings {
    return new Pem(setting, file, settings.text(file, Cause.TLS));
  }
}
