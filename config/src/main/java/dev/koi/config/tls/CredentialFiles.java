package dev.koi.config.tls;

import dev.koi.config.Configuration;
import dev.koi.config.EtcdConfig;
import dev.koi.config.tls.CertifiedKey.Pem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The certificates, keys and passwords that a configuration names, as read at one moment. */
public final class CredentialFiles {

  public static final String API_CERTIFICATE = "api.tls_cert";
  public static final String API_KEY = "api.tls_key";

  /** How bad a fault is. */
  public enum Kind {
    /** The file is missing or damaged, or certificate and key are no pair. */
    UNUSABLE,
    /** This user may not read the file; the daemon's user may. */
    DENIED,
    /** The certificate has expired or is not valid yet. */
    INVALID,
    EXPIRING,
  }

  /** What is wrong with the file of a setting. The text stays the same while the cause lasts. */
  public record Fault(Kind kind, String setting, String text) {

    public boolean isOfEtcd() {
      return setting.startsWith("store.");
    }

    @Override
    public String toString() {
      return setting + ": " + text;
    }
  }

  private final Map<String, Pem> files = new LinkedHashMap<>();
  private final List<Fault> unreadable = new ArrayList<>();

  /** Parsing and the test of a pair are done once; only the dates are judged anew. */
  private @Nullable Parsed parsed;

  private record Parsed(List<Fault> faults, Map<Pem, X509Certificate> certificates) {}

  private CredentialFiles() {}

  /** Reads those that this node uses. It blocks. */
  public static CredentialFiles read(Configuration configuration) {
    CredentialFiles all = new CredentialFiles();
    if (configuration.api().isOn()) {
      all.add(API_CERTIFICATE, configuration.api().tlsCert());
      all.add(API_KEY, configuration.api().tlsKey());
      if ((configuration.api().tlsCert() == null) != (configuration.api().tlsKey() == null)) {
        String set = configuration.api().tlsKey() == null ? API_CERTIFICATE : API_KEY;
        String text = "HTTPS needs both " + API_CERTIFICATE + " and " + API_KEY;
        all.unreadable.add(new Fault(Kind.UNUSABLE, set, text));
      }
    }
    EtcdConfig etcd = configuration.cluster().etcd();
    if (etcd != null && configuration.node().elector()) {
      etcd.credentials().files().forEach((setting, file) -> all.add(setting, file.toString()));
    }
    return all;
  }

  private void add(String setting, @Nullable String file) {
    if (file == null) {
      return;
    }
    try {
      files.put(setting, new Pem(setting, file, EtcdConfig.Credentials.read(Path.of(file))));
    } catch (AccessDeniedException _) {
      unreadable.add(new Fault(Kind.DENIED, setting, file + ": permission denied"));
    } catch (NoSuchFileException _) {
      unreadable.add(new Fault(Kind.UNUSABLE, setting, file + " does not exist"));
    } catch (IOException e) {
      unreadable.add(new Fault(Kind.UNUSABLE, setting, String.valueOf(e.getMessage())));
    }
  }

  /** The settings whose files could be read, and differ from what they were then. */
  public List<String> changedSince(CredentialFiles earlier) {
    return files.values().stream()
        .filter(pem -> !pem.equals(earlier.files.get(pem.setting())))
        .map(Pem::setting)
        .toList();
  }

  public boolean isSameAs(CredentialFiles other) {
    return files.equals(other.files) && unreadable.equals(other.unreadable);
  }

  public List<Fault> faults(Instant now) {
    if (parsed == null) {
      parsed = parse();
    }
    List<Fault> faults = new ArrayList<>(parsed.faults());
    parsed
        .certificates()
        .forEach((pem, certificate) -> {
          String invalid = Certificates.invalidity(certificate, now);
          if (invalid != null) {
            faults.add(new Fault(Kind.INVALID, pem.setting(), pem.file() + " " + invalid));
          } else if (Certificates.expiresSoon(certificate, now)) {
            String text = pem.file() + " expires on " + certificate.getNotAfter().toInstant();
            faults.add(new Fault(Kind.EXPIRING, pem.setting(), text));
          }
        });
    return faults;
  }

  private Parsed parse() {
    Parsed result = new Parsed(new ArrayList<>(unreadable), new LinkedHashMap<>());
    parse(API_CERTIFICATE, API_KEY, result);
    parse("store.tls_cert", "store.tls_key", result);
    parse("store.tls_ca", null, result);
    return result;
  }

  private void parse(String setting, @Nullable String keySetting, Parsed into) {
    Pem pem = files.get(setting);
    Pem key = keySetting == null ? null : files.get(keySetting);
    if (pem == null) {
      return;
    }
    try {
      if (keySetting == null) {
        // A list of authorities may keep old ones beside the current one.
        Comparator<X509Certificate> byEnd = Comparator.comparing(X509Certificate::getNotAfter);
        into.certificates().put(pem, Collections.max(pem.certificates(), byEnd));
      } else {
        List<X509Certificate> chain =
            key == null ? pem.certificates() : CertifiedKey.of(pem, key).chain();
        into.certificates().put(pem, chain.getFirst());
      }
    } catch (CertifiedKey.Unusable e) {
      into.faults().add(new Fault(Kind.UNUSABLE, e.setting(), e.detail()));
    }
  }
}
