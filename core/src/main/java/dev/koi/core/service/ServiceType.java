package dev.koi.core.service;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What carries out the actions of a service. */
public sealed interface ServiceType {

  /** As service.conf spells it. */
  String word();

  /** The scripts in the service's folder. */
  record Scripts() implements ServiceType {
    @Override
    public String word() {
      return "script";
    }
  }

  /**
   * A virtual IP address.
   *
   * @param address without the prefix length
   * @param prefix null: that of the interface's subnet
   * @param device the interface; null: the one whose subnet holds the address
   * @param probeTime how long to listen for another host with the address; null: koi-guard's
   *     default
   */
  record Vip(
      String address,
      @Nullable Integer prefix,
      @Nullable String device,
      @Nullable Duration probeTime)
      implements ServiceType {
    public Vip(String address, @Nullable Integer prefix, @Nullable String device) {
      this(address, prefix, device, null);
    }

    @Override
    public String word() {
      return "vip";
    }

    /** The address with its prefix length, if it has one. */
    public String cidr() {
      return prefix == null ? address : address + "/" + prefix;
    }
  }

  /**
   * A program that stays in the foreground.
   *
   * @param command the program and its arguments
   */
  record Run(List<String> command) implements ServiceType {
    public Run {
      command = List.copyOf(command);
    }

    @Override
    public String word() {
      return "run";
    }
  }

  /**
   * A systemd unit.
   *
   * @param unit with its suffix
   */
  record Systemd(String unit) implements ServiceType {
    @Override
    public String word() {
      return "systemd";
    }
  }

  /** An OCF resource agent and its parameters. */
  record Ocf(String provider, String agent, Map<String, String> params) implements ServiceType {
    public Ocf {
      params = Collections.unmodifiableSortedMap(new TreeMap<>(params));
    }

    @Override
    public String word() {
      return "ocf";
    }
  }
}
