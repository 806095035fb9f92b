package dev.koi.core.tls;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A service of this node for which koi issues the certificate.
 *
 * @param user owns the key; null: the daemon's user
 * @param names the names and addresses that follow from the configuration
 * @param upstream the place of the service whose servers it connects to; null if there is none
 */
public record CertifiedService(
    GroupName group,
    ServiceName name,
    String folder,
    @Nullable String user,
    List<String> names,
    @Nullable String upstream) {

  /** Clients limit the size of a certificate, and a node may have thousands of groups. */
  private static final int MAX_SHARED_NAMES = 200;

  public CertifiedService {
    names = List.copyOf(names);
  }

  public String place() {
    return group + "/" + name;
  }

  public static boolean isOne(ServiceSpec service) {
    String tls = service.options().settings().get("koi.tls");
    return ("offer".equals(tls) || "require".equals(tls))
        && !service.single()
        && service.options().environment().getOrDefault("TLS_CERT", "").isEmpty();
  }

  /** Those among a node's services. */
  public static List<CertifiedService> of(
      NodeName node, SortedMap<GroupName, List<ServiceSpec>> groups) {
    List<CertifiedService> all = new ArrayList<>();
    groups.forEach((group, services) -> {
      for (ServiceSpec service : services) {
        if (isOne(service)) {
          Set<String> names = new LinkedHashSet<>(ownNames(node, service.options()));
          // A server listens on all addresses, so clients also reach it by another group's.
          Stream.concat(Stream.of(group), groups.keySet().stream())
              .flatMap(each -> groups.getOrDefault(each, List.of()).stream())
              .map(ServiceSpec::options)
              .flatMap(other ->
                  Stream.concat(Stream.ofNullable(other.probing().address()), floatingNames(other)))
              .distinct()
              .limit(MAX_SHARED_NAMES)
              .forEach(names::add);
          all.add(
              new CertifiedService(
                  group,
                  service.name(),
                  service.folder(),
                  service.options().user(),
                  List.copyOf(names),
                  service.options().replication() != null
                      ? group + "/" + service.name()
                      : service.options().settings().get("koi.database")));
        }
      }
    });
    return all;
  }

  private static List<String> ownNames(NodeName node, ServiceOptions options) {
    List<String> names = new ArrayList<>(List.of(node.text()));
    names.addAll(words(options.settings().getOrDefault("koi.tls_names", "")));
    String prefix = node.text() + "=";
    words(options.environment().getOrDefault("REPLICATION_HOSTS", "")).stream()
        .filter(pair -> pair.startsWith(prefix))
        .forEach(pair -> names.add(pair.substring(prefix.length())));
    return names;
  }

  private static List<String> words(String text) {
    return Stream.of(text.split("[,\\s]+", -1)).filter(word -> !word.isEmpty()).toList();
  }

  /** The virtual IPs, or the name of a service of the template dns, whose settings these are. */
  private static Stream<String> floatingNames(ServiceOptions options) {
    if (options.type() instanceof ServiceType.Vip vip) {
      return vip.addresses().stream().map(VipAddress::address);
    }
    return options.settings().keySet().containsAll(List.of("server", "key_file"))
        ? Stream.ofNullable(options.settings().get("name"))
        : Stream.empty();
  }
}
