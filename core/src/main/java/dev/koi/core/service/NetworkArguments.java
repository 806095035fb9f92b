package dev.koi.core.service;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The arguments with which koi-guard carries out a step of type vip or link (guard/README.md). */
public final class NetworkArguments {

  private NetworkArguments() {}

  public static List<String> of(ServiceType.Vip vip, String verb) {
    List<String> arguments = new ArrayList<>(List.of(vip.word(), verb));
    if (vip.isOnePlainAddress()) {
      VipAddress only = vip.addresses().getFirst();
      arguments.add(only.cidr());
      Stream.ofNullable(only.device()).forEach(arguments::add);
    } else {
      arguments.addAll(vip.lines());
    }
    return arguments;
  }

  public static List<String> of(ServiceType.Link link, String verb) {
    return Stream.concat(Stream.of(link.word(), verb), link.lines().stream()).toList();
  }
}
