package dev.koi.services;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ServiceDigest;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import dev.koi.core.service.VipRoute;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service.conf of the types vip and link. */
class NetworkServicesTest {

  private static final String VIP = "type vip\naddress 192.0.2.10/24\n";

  @Test
  void readsAddressesWithTheirInterfacesAndLabels() {
    String more =
        """
        address " 198.51.100.7/24  label eth1:web\tdev eth1 "
        address 2001:db8::10
        interface eth0
        """;
    assertThat(vip(VIP + more).addresses())
        .containsExactly(
            new VipAddress("192.0.2.10", 24, "eth0", null),
            new VipAddress("198.51.100.7", 24, "eth1", "eth1:web"),
            new VipAddress("2001:db8::10", null, "eth0", null));
    assertThat(vip("type vip\naddress \"192.0.2.10 dev eth0\""))
        .isEqualTo(new ServiceType.Vip("192.0.2.10", null, "eth0"));
  }

  @Test
  void readsRoutesWithTheDefaultsOfTheKernel() {
    assertThat(route("203.0.113.0/24 table 100 via 192.0.2.1 dev eth0 src 192.0.2.10 metric 50"))
        .isEqualTo(new VipRoute("203.0.113.0", 24, "192.0.2.1", "eth0", "192.0.2.10", 50, 100));
    assertThat(route("203.0.113.9 table main").text()).isEqualTo("203.0.113.9/32");
    assertThat(route("default table default").text()).isEqualTo("0.0.0.0/0 table 253");
    assertThat(route("default via fe80::1 dev eth0 metric 0"))
        .isEqualTo(new VipRoute("::", 0, "fe80::1", "eth0", null, 1024, 254));
    assertThat(route("::/0 metric 4294967295").text()).isEqualTo("::/0 metric 4294967295");
    assertThat(vip("type vip\naddress 2001:db8::10\nroute default").routes().getFirst().text())
        .isEqualTo("::/0");
  }

  @Test
  void readsLinks() {
    assertThat(good("interface eth0\ninterface eth1\ngateway fe80::1\ntype link").options().type())
        .isEqualTo(new ServiceType.Link(List.of("eth0", "eth1"), "fe80::1"));
    assertThat(good("type link\ngateway 192.0.2.1\nfall 3").options().type())
        .isEqualTo(new ServiceType.Link(List.of(), "192.0.2.1"));
  }

  @Test
  void aWrongAddressIsNamedWithItsLine() {
    assertThirdLine("address 192.0.2.10/32", "192.0.2.10/32 repeats the address on line 2");
    assertThirdLine("address \"192.0.2.11 dev\"", "'dev' has no value");
    assertThirdLine("address \"192.0.2.11 dev a dev b\"", "'dev' is given twice");
    assertThirdLine("address \"192.0.2.11 dev eth0:1\"", "the name of a network interface");
    assertThirdLine("address \"192.0.2.11 lable x\"", "did you mean 'label'?");
    assertThirdLine("address \"192.0.2.11 192.0.2.12\"", "give each address a line of its own");
    assertThirdLine("address \"192.0.2.11 label eth0:0123456789a\"", "at most 15");
    assertThirdLine("address \"2001:db8::1 label eth0:a\"", "labels only for IPv4");
    assertThirdLine("address \"\"", "expected an IPv4 or IPv6 address");
    assertThirdLine("address 192.0.2.11 dev eth0", "put a value with spaces in double quotes");
    assertThat(error("type vip\naddress 2001:db8::a\naddress 2001:DB8:0::A")).contains("repeats");
    assertThat(error(VIP + "interface a\ninterface b")).contains("set twice, first on line 3");
  }

  @Test
  void aWrongRouteIsNamedWithItsLine() {
    assertThirdLine("route 203.0.113.1/24", "bits after the prefix are zero");
    assertThirdLine("route 203.0.113.0/33", "a prefix length from 0 to 32");
    assertThirdLine("route \"blackhole 203.0.113.0/24\"", "expected 'default' or a destination");
    assertThirdLine("route \"default via 192.0.2.1/24\"", "the IPv4 or IPv6 address of a router");
    assertThirdLine("route \"203.0.113.0/24 via 2001:db8::1\"", "cannot mix IPv4 and IPv6");
    assertThirdLine("route \"default via 2001:db8::1 src 192.0.2.10\"", "cannot mix");
    assertThirdLine("route \"default via fe80::1\"", "add 'dev INTERFACE'");
    assertThirdLine("route \"default metric 4294967296\"", "a metric from 0 to 4294967295");
    assertThirdLine("route \"default metric 010\"", "a metric from 0");
    assertThirdLine("route \"default table isp\"", "the number of a routing table");
    assertThirdLine("route \"default table 255\"", "the kernel's own");
    assertThirdLine("route \"default scope link\"", "expected one of via, dev, src, metric, table");
    assertThat(error(VIP + "route default\nroute \"0.0.0.0/0 via 192.0.2.1 table 254\""))
        .startsWith("f:4:1: ")
        .contains("repeats the route on line 3; give one of them another metric or table");
  }

  @Test
  void aWrongLinkIsNamedWithItsLine() {
    String link = "type link\ninterface eth0\n";
    assertThat(error("type link")).contains("f:1:1: ", "needs the key 'interface' or 'gateway'");
    assertThat(error("type link\ngateway fe80::1"))
        .contains("f:2:1: ", "needs the key 'interface'");
    assertThat(error(link + "interface eth0")).contains("f:3:1: ", "repeats the interface");
    assertThat(error(link + "gateway router")).contains("f:3:9: ", "address of a router");
    assertThat(error(link + "role master")).contains("f:3:1: ", "on every node");
    assertThat(error(link + "route default")).contains("route needs 'type vip'");
    assertThat(error(VIP + "gateway 192.0.2.1")).contains("gateway needs 'type link'");
    assertThat(error("interface eth0")).contains("needs 'type vip' or 'type link'");
  }

  @Test
  void theNumberOfAddressesIsLimited() {
    String most =
        IntStream.rangeClosed(1, 128)
            .mapToObj(n -> "address 192.0.2." + n + "\n")
            .collect(Collectors.joining("", "type vip\n", ""));
    assertThat(vip(most).addresses()).hasSize(128);
    assertThat(error(most + "address 192.0.2.129")).contains("f:130:1: address: at most 128");
    ServiceConf third = good(VIP.replace("192.0.2", "192.0.4"));
    Map<String, ServiceConf> others = Map.of("b", good(most.replace(".2.", ".3.")), "c", third);
    assertThat(ServiceConflicts.inGroup(good(most), others))
        .singleElement()
        .asString()
        .contains("have 257 addresses, and the limit is 256");
  }

  @Test
  void aPoolerNeedsAnAddressThatDoesNotMove() {
    Map<String, ServiceConf> others = Map.of("vip", good(VIP + "address 2001:db8::10\n"));
    String moving = "192.0.2.10:6433, localhost,127.0.0.1 [::1]:7 [2001:db8:0::10]";
    assertThat(
            ServiceConflicts.inGroup(good("settings { koi.poolers \"" + moving + "\" }"), others))
        .hasSize(5)
        .first()
        .asString()
        .contains("poolers: 192.0.2.10 leads to another machine after a move");
    String fixed = "settings { koi.pooler_nodes \"192.0.2.1, app-1:127, [2001:db8::1]\" }";
    assertThat(ServiceConflicts.inGroup(good(fixed), others)).isEmpty();
  }

  @Test
  void whatTwoServicesShareIsNamedWithItsLine() {
    ServiceConf one = good(VIP + "address 2001:db8::a\nroute default\nroute \"default metric 5\"");
    ServiceConf other = good("type vip\naddress 2001:db8:0::A\nroute \"0.0.0.0/0 metric 5\"");
    assertThat(ServiceConflicts.sharedResources(one, Map.of("other", other)))
        .map(Object::toString)
        .containsExactly(
            "f:3:1: address: other has it too, and it can belong to one service only",
            "f:5:1: route: other has it too, and it can belong to one service only");
  }

  @Test
  void nodesMayDifferInOrderInterfacesLabelsAndTheirOwnSource() {
    String route = "route \"default via 192.0.2.1 %s\"\n";
    Map<String, Integer> one =
        digests(VIP + "address 192.0.2.11/24\n" + route.formatted("dev a src 192.0.2.2"));
    String other = "type vip\naddress \"192.0.2.11/24 dev b label b:1\"\naddress 192.0.2.10/24\n";
    assertThat(digests(other + route.formatted("dev b src 192.0.2.3"))).isEqualTo(one);
    assertThat(digests(other + route.formatted("src 192.0.2.10"))).isNotEqualTo(one);
    assertThat(digests(other + route.formatted("metric 1"))).isNotEqualTo(one);
    assertThat(digests(VIP + route.formatted("")).get("address")).isNotEqualTo(one.get("address"));
    assertThat(digests("type link\ninterface a\ngateway 192.0.2.1"))
        .isEqualTo(digests("type link\ninterface b\ngateway 192.0.2.1"))
        .isNotEqualTo(digests("type link\ninterface a\ngateway 192.0.2.2"));
  }

  @Test
  void onePlainAddressHasTheDigestsOfEarlierReleases() {
    assertThat(digests(VIP))
        .isEqualTo(
            Map.of(
                "type", ServiceDigest.hash("vip"),
                "address", ServiceDigest.hash("192.0.2.10"),
                "prefix length", ServiceDigest.hash("24")));
  }

  @Test
  void anotherProgramsFileWithAGatewayIsStillIgnored(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("service.conf"), "gateway 192.0.2.1\nroute default\n");
    assertThat(ServiceConf.read(folder).applies()).isFalse();
  }

  private static Map<String, Integer> digests(String text) {
    return SettingDigests.of(good(text).options());
  }

  private static VipRoute route(String text) {
    return vip(VIP + "route \"" + text + "\"").routes().getFirst();
  }

  private static ServiceType.Vip vip(String text) {
    return (ServiceType.Vip) good(text).options().type();
  }

  private static ServiceConf good(String text) {
    ServiceConf conf = ServiceConf.parse("f", text);
    assertThat(conf.errors()).isEmpty();
    return conf;
  }

  private static void assertThirdLine(String line, String cause) {
    assertThat(error(VIP + line)).startsWith("f:3:").contains(cause);
  }

  private static String error(String text) {
    ServiceConf conf = ServiceConf.parse("f", text);
    assertThat(conf.errors()).as(text).hasSize(1);
    return conf.errors().getFirst().toString();
  }
}
