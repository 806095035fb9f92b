package dev.koi.core.drill;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.core.message.ClientPath;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecentClientsTest {

  private static final ClientPath FIRST = new ClientPath("192.0.2.51", "192.0.2.10", 5432);
  private static final ClientPath SECOND = new ClientPath("192.0.2.52", "192.0.2.10", 5432);
  private static final ClientPath THIRD = new ClientPath("192.0.2.53", "192.0.2.10", 5432);
  private static final ClientPath OF_POOLER = new ClientPath("192.0.2.51", "192.0.2.10", 6432);

  private final RecentClients clients = new RecentClients();

  @Test
  void aTargetKeepsTwoClientsThatTheTrialHasAdmitted() {
    clients.update(List.of(FIRST, SECOND, THIRD, OF_POOLER), Set.of(OF_POOLER), ofMinutes(0));
    assertThat(clients.paths()).containsExactly(FIRST, SECOND);
  }

  @Test
  void aStrangerWhoIsSoonShutOutNeverCounts() {
    clients.update(List.of(FIRST, SECOND), Set.of(), ofMinutes(0));
    clients.update(List.of(FIRST, SECOND), Set.of(), ofMinutes(1));
    assertThat(clients.counted()).isEmpty();
    clients.update(List.of(FIRST, SECOND), Set.of(FIRST), ofMinutes(2));
    assertThat(clients.counted()).containsExactly(SECOND);
    clients.update(List.of(FIRST, SECOND), Set.of(FIRST), ofMinutes(3));
    assertThat(clients.paths()).containsExactly(SECOND);
  }

  @Test
  void onlyATargetThatRejectsAllItsClientsCounts() {
    List<ClientPath> known = List.of(FIRST, SECOND, OF_POOLER);
    assertThat(RecentClients.lockedOut(known, Set.of(FIRST))).isEmpty();
    assertThat(RecentClients.lockedOut(known, Set.of(FIRST, SECOND))).contains(FIRST);
    assertThat(RecentClients.lockedOut(known, Set.of(OF_POOLER))).contains(OF_POOLER);
  }

  @Test
  void aClientThatHasLeftIsForgottenSoonerThanOneThatIsRejected() {
    clients.adopt(List.of(FIRST, SECOND, OF_POOLER), ofMinutes(0));
    clients.update(List.of(SECOND), Set.of(OF_POOLER), ofMinutes(11));
    assertThat(clients.paths()).containsExactly(SECOND, OF_POOLER);
    clients.update(List.of(SECOND), Set.of(OF_POOLER), ofHours(25));
    assertThat(clients.paths()).containsExactly(SECOND);
  }

  @Test
  void aNewMasterKeepsItsPredecessorsClientsUntilAnotherIsServed() {
    clients.adopt(List.of(FIRST, SECOND), ofMinutes(0));
    clients.update(List.of(), Set.of(FIRST, SECOND), ofHours(1));
    assertThat(clients.paths()).containsExactly(FIRST, SECOND);
    clients.update(List.of(THIRD), Set.of(FIRST, SECOND), ofHours(2));
    assertThat(clients.paths()).containsExactly(THIRD);
  }
}
