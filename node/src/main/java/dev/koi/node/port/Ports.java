package dev.koi.node.port;

import org.jspecify.annotations.Nullable;

/**
 * All doors together.
 *
 * @param ledger null on a node that keeps no store: no electors are listed, or it is none
 * @param guards null if {@code node.guard} is off
 * @param etcd null unless this node is an elector and the store is etcd
 * @param arp null without {@code tiebreak gateway}
 * @param sockets null without koi-guard
 */
public record Ports(
    Clock clock,
    Entropy entropy,
    Datagrams datagrams,
    Names names,
    Disk disk,
    @Nullable Ledger ledger,
    Scripts scripts,
    Folders folders,
    @Nullable Guards guards,
    Replies replies,
    ConfigFiles files,
    Journal journal,
    Measurements measurements,
    Handovers handovers,
    @Nullable Etcd etcd,
    @Nullable Arp arp,
    @Nullable Sockets sockets) {

  /** Without etcd. */
  public Ports(
      Clock clock, Entropy entropy, Datagrams datagrams, Names names, Disk disk, @Nullable Ledger ledger,
      Scripts scripts, Folders folders, @Nullable Guards guards, Replies replies, ConfigFiles files,
      Journal journal, Measurements measurements, Handovers handovers) {
    this(
        clock, entropy, datagrams, names, disk, ledger, scripts, folders, guards, replies, files, journal,
        measurements, handovers, null, null, null);
  }

  /** The same with a client of etcd. */
  public Ports withEtcd(@Nullable Etcd client) {
    return new Ports(
        clock, entropy, datagrams, names, disk, ledger, scripts, folders, guards, replies, files, journal,
        measurements, handovers, client, arp, sockets);
  }

  /** The same with ARP. */
  public Ports withArp(@Nullable Arp link) {
    return new Ports(
        clock, entropy, datagrams, names, disk, ledger, scripts, folders, guards, replies, files, journal,
        measurements, handovers, etcd, link, sockets);
  }

  /** The same with access to the connections of virtual IPs. */
  public Ports withSockets(@Nullable Sockets access) {
    return new Ports(
        clock, entropy, datagrams, names, disk, ledger, scripts, folders, guards, replies, files, journal,
        measurements, handovers, etcd, arp, access);
  }
}
