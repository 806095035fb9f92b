package dev.koi.services.definition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ClientPath;
import dev.koi.core.service.ServiceOptions;
import dev.koi.services.ServiceConf;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LostClientsTest {
  private static final List<ClientPath> CONNECTED =
      List.of(
          new ClientPath("192.0.2.50", "192.0.2.10", 5432),
          new ClientPath("192.0.2.51", "192.0.2.10", 5432),
          new ClientPath("192.0.2.52", "192.0.2.1", 22));

  private static ServiceOptions read(String text) {
    ServiceConf conf = ServiceConf.parse("service.conf", text);
    assertThat(conf.errors()).isEmpty();
    return conf.options();
  }

  private static ServiceOptions database(int port, String listen) {
    return read("environment {\nPGPORT %d\nLISTEN \"%s\"\n}".formatted(port, listen));
  }

  private static Optional<String> lostBy(ServiceOptions after) {
    return LostClients.of(database(5432, "*"), after, Set.of(), CONNECTED);
  }

  @Test
  void anotherPortOrFewerAddressesLoseTheClients() {
    assertThat(lostBy(database(5433, "*")))
        .contains(
            "would no longer serve at 192.0.2.10 port 5432, to which 192.0.2.50 is connected now,"
                + " and 1 more");
    assertThat(lostBy(database(5432, "localhost, 192.0.2.1"))).isPresent();
  }

  @Test
  void addressesThatMayCoverTheirsLoseNobody() {
    for (String listen : List.of("0.0.0.0", "192.0.2.1,192.0.2.10", "db.example.org")) {
      assertThat(lostBy(database(5432, listen))).isEmpty();
    }
  }

  @Test
  void theNewPortOfAProbeLosesNobody() {
    String unit = "type systemd\nunit shop.service\nprobe \"tcp %d\"";
    assertThat(
            LostClients.of(
                read(unit.formatted(5432)), read(unit.formatted(80)), Set.of(), CONNECTED))
        .isEmpty();
  }

  @Test
  void aVirtualIpIsLostUnlessAnotherServiceGetsIt() {
    ServiceOptions vip = read("type vip\naddress 192.0.2.10/24");
    assertThat(LostClients.of(vip, null, Set.of("192.0.2.11"), CONNECTED)).isPresent();
    assertThat(LostClients.of(vip, null, Set.of("192.0.2.10"), CONNECTED)).isEmpty();
  }
}
