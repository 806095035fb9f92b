package dev.koi.config.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads PEM certificates, and judges their dates. */
public final class Certificates {

  /** A certificate may be issued by a machine whose clock is ahead of this one's. */
  private static final Duration CLOCK_DIFFERENCE = Duration.ofMinutes(5);

  private static final Duration WARNING_PERIOD = Duration.ofDays(14);

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*+-----END CERTIFICATE-----");

  private Certificates() {}

  /** At least one. Other PEM blocks, such as a key in the same file, are skipped. */
  public static List<X509Certificate> parse(String pem) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    var input = new ByteArrayInputStream(String.join("\n", blocks(pem)).getBytes(UTF_8));
    List<X509Certificate> found =
        factory.generateCertificates(input).stream().map(X509Certificate.class::cast).toList();
    if (found.isEmpty()) {
      throw new CertificateException("no block BEGIN CERTIFICATE");
    }
    return found;
  }

  /** The text of each certificate, with its BEGIN and END lines. */
  public static List<String> blocks(String pem) {
    return BLOCK.matcher(pem).results().map(MatchResult::group).toList();
  }

  /** Why peers refuse the certificate at this time; null if its dates are right. */
  public static @Nullable String invalidity(X509Certificate certificate, Instant now) {
    Instant start = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return "expired on " + end;
    }
    return now.plus(CLOCK_DIFFERENCE).isBefore(start) ? "is not valid before " + start : null;
  }

  /** Short-lived certificates are renewed late, so for them the warning comes late too. */
  static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration quarter = Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(4);
    Duration left = Duration.between(now, end);
    return left.compareTo(WARNING_PERIOD) < 0 && left.compareTo(quarter) < 0;
  }
}
