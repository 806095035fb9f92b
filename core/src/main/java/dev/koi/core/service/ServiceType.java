package dev.koi.core.service;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What carries out the actions of a service. */
public sealed interface ServiceType {

  /** As service.conf spells it. */
  String word();

  /** Whether a service that runs with this type can go on with the other, without a restart. */
  default boolean runsLike(ServiceType other) {
    return equals(other);
  }

  /** The scripts in the service's folder. */
  record Scripts() implements ServiceType {
    @Override
    public String word() {
      return "script";
    }
  }

  /**
   * Virtual IP addresses, and the routes that follow them.
   *
   * @param addresses at least one
   * @param probeTime how long to listen for another host with one of the addresses; null:
   *     koi-guard's default
   * @param resetsConnections whether a new master ends the TCP connections of the earlier ones
   */
  record Vip(
      List<VipAddress> addresses,
      List<VipRoute> routes,
      @Nullable Duration probeTime,
      boolean resetsConnections)
      implements ServiceType {
    public Vip {
      addresses = List.copyOf(addresses);
      routes = List.copyOf(routes);
    }

    public Vip(List<VipAddress> addresses, List<VipRoute> routes, @Nullable Duration probeTime) {
      this(addresses, routes, probeTime, true);
    }

    public Vip(
        String address,
        @Nullable Integer prefix,
        @Nullable String device,
        @Nullable Duration probeTime) {
      this(List.of(new VipAddress(address, prefix, device, null)), List.of(), probeTime);
    }

    public Vip(String address, @Nullable Integer prefix, @Nullable String device) {
      this(address, prefix, device, null);
    }

    @Override
    public String word() {
      return "vip";
    }

    @Override
    public boolean runsLike(ServiceType other) {
      return other instanceof Vip vip
          && vip.equals(new Vip(addresses, routes, probeTime, vip.resetsConnections));
    }

    /** Whether earlier releases know such a service, so that its digests must stay as they are. */
    public boolean isOnePlainAddress() {
      return addresses.size() == 1 && addresses.getFirst().label() == null && routes.isEmpty();
    }

    /** A key and a value for each address and route. */
    public List<String> lines() {
      return Stream.concat(
              addresses.stream().map(address -> "address " + address.text()),
              routes.stream().map(route -> "route " + route.text()))
          .toList();
    }
  }

  /**
   * A check of network interfaces and of a gateway. It starts and promotes nothing.
   *
   * @param gateway null: only the interfaces are checked
   */
  record Link(List<String> interfaces, @Nullable String gateway) implements ServiceType {
    public Link {
      interfaces = List.copyOf(interfaces);
    }

    @Override
    public String word() {
      return "link";
    }

    /** A key and a value for each interface and the gateway. */
    public List<String> lines() {
      return Stream.concat(
              interfaces.stream().map(name -> "interface " + name),
              Stream.ofNullable(gateway).map(address -> "gateway " + address))
          .toList();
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
