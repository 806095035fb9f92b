package dev.koi.etcd;

import dev.koi.core.etcd.EtcdFailure;
import java.util.Objects;

/** A certificate, key or password file cannot be read or understood. */
final class UnusableSettings extends Exception {

  private static final long serialVersionUID = 1;

  private final EtcdFailure.Cause kind;

  UnusableSettings(EtcdFailure.Cause kind, String detail) {
    super(detail);
    this.kind = kind;
  }

  EtcdFailure failure() {
    return new EtcdFailure(kind, Objects.requireNonNull(getMessage()));
  }
}
