package dev.koi.drivers.postgresql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostRulesTest {

  @Test
  void eachRuleForTcpBecomesARowAndTheEndRejects() {
    String file =
        """
        local all all peer
        # a comment
        hostssl shop, cart +staff 192.0.2.0/24 scram-sha-256 clientcert=verify-ca # koi
        host all all 10.0.0.0 255.0.0.0 \\
          reject
        """;

    assertThat(HostRules.rows(file).lines())
        .containsExactly(
            "hostssl shop,cart +staff 192.0.2.0/24 - scram-sha-256",
            "host all all 10.0.0.0 255.0.0.0 reject",
            "host all all all - reject");
  }

  @Test
  void whatItCannotReadMayAdmitAnyone() {
    String file =
        "include more.conf\nhost \"my shop\" all all reject\nhost all @admins all reject\n";

    assertThat(HostRules.rows(file).lines().limit(3)).containsOnly("host all all all - trust");
  }
}
