package dev.koi.config;

import dev.koi.config.Configuration.Endpoint;
import dev.koi.core.name.NodeName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Where a member hears the other nodes, from which its next {@link PeersFile} follows.
 *
 * @param heard the nodes that are heard at another address than a service's, this one included
 * @param ofVoters the addresses at which other voters are heard
 * @param configured the addresses that this node started with
 * @param answering the addresses at which any node is heard, and this node's own
 * @param silent addresses that this node has tried for a while in vain
 * @param ofServices the addresses of virtual IPs, without a port. Packets leave with one if it is
 *     the first address of its interface
 * @param ofMasters those of them at which their group's master is heard. That shows that the
 *     address is not a node's which a service names by mistake
 */
public record PeerSightings(
    Set<NodeName> heard,
    Set<Endpoint> ofVoters,
    Set<Endpoint> configured,
    Set<Endpoint> answering,
    Set<Endpoint> silent,
    Set<String> ofServices,
    Set<Endpoint> ofMasters) {

  /**
   * An address is dropped only while its node is heard elsewhere, so a node that is down keeps it.
   *
   * @param joined the address with which each node joined
   */
  public PeersFile next(
      PeersFile before, List<NodeName> voters, SortedMap<NodeName, Endpoint> joined) {
    Set<Endpoint> addresses = new LinkedHashSet<>();
    List<Endpoint> outdated = new ArrayList<>();
    joined.forEach((node, address) -> {
      boolean left =
          before.outdated().contains(address) || (silent.contains(address) && heard.contains(node));
      if (left && !answering.contains(address)) {
        outdated.add(address);
      } else {
        addresses.add(address);
      }
    });
    boolean complete = heard.containsAll(voters);
    Stream.concat(
            before.addresses().stream()
                .filter(
                    each -> !ofMasters.contains(each) && (!complete || ofVoters.contains(each))),
            ofVoters.stream().filter(each -> !configured.contains(each) && !isOfService(each)))
        .filter(each -> !outdated.contains(each))
        .sorted(Comparator.comparing(Endpoint::text))
        .forEach(addresses::add);
    return new PeersFile(voters, List.copyOf(addresses), outdated);
  }

  private boolean isOfService(Endpoint address) {
    return ofServices.contains(ResourceOwners.key(address));
  }
}
