package dev.koi.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.time.Moment;
import dev.koi.wire.api.ApiToken;
import dev.koi.wire.api.Command;
import dev.koi.wire.api.KvRequest;
import dev.koi.wire.api.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreAuditTest {

  private final List<String> log = new ArrayList<>();
  private final StoreAudit audit = new StoreAudit(log::add);

  private void set(String key, String caller) {
    audit.changed(Request.ofStore(Command.KV_SET, KvRequest.set(key, "value")).by(caller));
  }

  @Test
  void manyWritesAreCountedAndHideNoOtherChange() {
    for (int count = 0; count < StoreAudit.WRITES_PER_PERIOD + 5; count++) {
      set("colour", "app");
    }
    set("size", "root");
    set(ApiToken.key("deploy"), "app");
    audit.changed(Request.about(Command.MEMBER_REMOVE, "c").by("app"));
    audit.step(new Moment(0, 0, 0));
    audit.step(new Moment(0, 0, 0).plus(StoreAudit.PERIOD));
    set("colour", "app");

    assertThat(log.subList(StoreAudit.WRITES_PER_PERIOD, log.size()))
        .containsExactly(
            "order kv set size, by root",
            "order token create deploy, by app",
            "order member remove c, by app",
            "5 more writes of keys in the last minute, by app",
            "order kv set colour, by app");
  }
}
