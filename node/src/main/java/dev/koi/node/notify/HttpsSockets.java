package dev.koi.node.notify;

import dev.koi.node.real.SystemTrust;
import java.io.IOException;
import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Sockets that trust the system's present certificate authorities, shared by all webhooks. */
final class HttpsSockets {

  private static @Nullable SystemTrust trusted;
  private static @Nullable SSLSocketFactory sockets;

  private HttpsSockets() {}

  static synchronized SSLSocketFactory current() throws IOException {
    SystemTrust trust = SystemTrust.read();
    if (sockets == null || !trust.equals(trusted)) {
      try {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.trustManagers().getTrustManagers(), null);
        sockets = context.getSocketFactory();
        trusted = trust;
      } catch (GeneralSecurityException e) {
        throw new IOException("TLS cannot be set up: " + e.getMessage(), e);
      }
    }
    return sockets;
  }
}
