package dev.koi.sim;

import dev.koi.node.port.ConfigFiles;
import dev.koi.node.port.Disk;
import dev.koi.node.port.Guards;
import dev.koi.node.port.Handovers;
import dev.koi.node.port.Ledger;
import dev.koi.node.port.Measurements;
import dev.koi.node.port.Ports;
import dev.koi.node.port.Scripts;
import org.jspecify.annotations.Nullable;

/** The same ports with another one among them. */
final class Exchanged {

  private Exchanged() {}

  static Ports disk(Ports p, Disk other) {
    return with(p, other, p.scripts(), p.guards());
  }

  static Ports scripts(Ports p, Scripts other) {
    return with(p, p.disk(), other, p.guards());
  }

  static Ports guards(Ports p, @Nullable Guards other) {
    return with(p, p.disk(), p.scripts(), other);
  }

  static Ports ledger(Ports p, @Nullable Ledger other) {
    return with(p, p.disk(), other, p.scripts(), p.guards());
  }

  /** Those of a daemon whose file lists no electors. */
  static Ports withoutStore(Ports p) {
    return with(p, p.disk(), null, p.scripts(), p.guards());
  }

  static Ports files(Ports p, ConfigFiles other) {
    return new Ports(
        p.clock(),
        p.entropy(),
        p.datagrams(),
        p.names(),
        p.disk(),
        p.ledger(),
        p.scripts(),
        p.folders(),
        p.guards(),
        p.replies(),
        other,
        p.journal(), Measurements.NONE, Handovers.NONE);
  }

  private static Ports with(Ports p, Disk disk, Scripts scripts, @Nullable Guards guards) {
    return with(p, disk, p.ledger(), scripts, guards);
  }

  private static Ports with(
      Ports p, Disk disk, @Nullable Ledger ledger, Scripts scripts, @Nullable Guards guards) {
    return new Ports(
        p.clock(),
        p.entropy(),
        p.datagrams(),
        p.names(),
        disk,
        ledger,
        scripts,
        p.folders(),
        guards,
        p.replies(),
        p.files(),
        p.journal(), Measurements.NONE, Handovers.NONE);
  }
}
