package dev.koi.node.start;

import dev.koi.config.Changed;
import dev.koi.config.Configuration;
import dev.koi.config.OnReload;
import dev.koi.config.tls.CredentialFiles;
import dev.koi.config.tls.CredentialFiles.Fault;
import dev.koi.node.port.Reread;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * The part of a reload that concerns certificates, keys and passwords. A file with new content is a
 * change although koi.conf is the same.
 */
final class CredentialReload {

  private volatile CredentialFiles taken;
  private volatile CredentialFiles lastRead;

  CredentialReload(Configuration first) {
    taken = CredentialFiles.read(first);
    lastRead = taken;
  }

  /** The same reading, or why it is refused. It blocks. */
  Reread forReload(Reread.Fresh fresh) {
    CredentialFiles read = CredentialFiles.read(fresh.configuration());
    Reread result = checked(fresh, read, _ -> true);
    lastRead = result instanceof Reread.Fresh ? read : taken;
    return result;
  }

  /**
   * The successor reads the files itself, so new content is no obstacle. It could not keep a master
   * without etcd, but it can without HTTPS.
   */
  Reread forHandover(Reread.Fresh fresh) {
    lastRead = taken;
    return checked(fresh, CredentialFiles.read(fresh.configuration()), Fault::isOfEtcd);
  }

  private Reread checked(Reread.Fresh fresh, CredentialFiles read, Predicate<Fault> counts) {
    List<String> renewed = read.changedSince(taken);
    List<String> errors =
        read.faults(Instant.now()).stream()
            .filter(counts)
            .filter(fault ->
                switch (fault.kind()) {
                  case UNUSABLE, DENIED -> true;
                  // One that has expired in service must not block every other change.
                  case INVALID -> renewed.contains(fault.setting());
                  case EXPIRING -> false;
                })
            .map(Fault::toString)
            .toList();
    return errors.isEmpty() ? fresh : new Reread.Mistakes(errors);
  }

  /** Adds the settings whose files had new content at the last reading. */
  void addRenewals(List<Changed> changes) {
    for (String setting : lastRead.changedSince(taken)) {
      if (changes.stream().noneMatch(change -> change.key().equals(setting))) {
        changes.add(new Changed(setting, OnReload.IN_PLACE));
      }
    }
  }

  /** The last reading counts from now on. */
  void taken() {
    taken = lastRead;
  }
}
