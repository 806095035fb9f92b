package dev.koi.core.service;

import dev.koi.core.guard.Leftover;
import org.jspecify.annotations.Nullable;

/**
 * One address of a service of type vip.
 *
 * @param address without the prefix length
 * @param prefix null: that of the interface's subnet
 * @param device the interface; null: the one whose subnet holds the address
 * @param label of an IPv4 address; null: the name of its interface
 */
public record VipAddress(
    String address, @Nullable Integer prefix, @Nullable String device, @Nullable String label) {

  /** The address with its prefix length, if it has one. */
  public String cidr() {
    return prefix == null ? address : address + "/" + prefix;
  }

  public boolean isIpv6() {
    return address.contains(":");
  }

  public Leftover leftover() {
    return Leftover.vip(address);
  }

  /** The same text for all spellings of the address. */
  public String key() {
    return leftover().key();
  }

  /** As service.conf and koi-guard spell it. */
  public String text() {
    return cidr()
        + (device == null ? "" : " dev " + device)
        + (label == null ? "" : " label " + label);
  }
}
