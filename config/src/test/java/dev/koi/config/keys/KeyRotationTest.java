package dev.koi.config.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRotationTest {

  private static final KeyFile OLD = new KeyFile(List.of(key("old", 1)));
  private static final Key NEW = key("new", 2);

  private static Key key(String id, int fill) {
    byte[] secret = new byte[Key.LENGTH];
    Arrays.fill(secret, (byte) fill);
    return new Key(id, secret);
  }

  private static KeyFile rotated(KeyFile file, Key key) throws BadKeyFile {
    return KeyRotation.drop(
        KeyRotation.seal(KeyRotation.accept(file, new KeyRotation.NewKey(key, false)), key.id()),
        key.id(),
        List.of());
  }

  @Test
  void fromEveryStepARotationEndsWithTheNewKeyAndTheOldServiceSecret() throws BadKeyFile {
    KeyFile accepted = KeyRotation.accept(OLD, new KeyRotation.NewKey(NEW, false));
    KeyFile sealed = KeyRotation.seal(accepted, "new");
    KeyFile done = KeyRotation.drop(sealed, "new", List.of());
    assertThat(accepted.keys()).containsExactly(OLD.sealing(), NEW);
    assertThat(sealed.keys()).containsExactly(NEW, OLD.sealing());
    assertThat(done.keys()).containsExactly(NEW);
    for (KeyFile file : List.of(OLD, accepted, sealed, done)) {
      KeyFile read = KeyFile.parse(file.text());
      assertThat(rotated(read, NEW)).isEqualTo(done);
      assertThat(read.serviceSecret()).isEqualTo(OLD.serviceSecret());
      assertThat(KeyRotation.isUnderWay(read.ring())).isEqualTo(file.keys().size() == 2);
    }
    assertThat(rotated(done, key("third", 3)).serviceSecret()).isEqualTo(OLD.serviceSecret());
  }

  @Test
  void aStepOutOfOrderOrOfAnotherRotationIsRefused() throws BadKeyFile {
    KeyFile accepted = KeyRotation.accept(OLD, new KeyRotation.NewKey(NEW, false));
    assertThatThrownBy(() -> KeyRotation.seal(OLD, "new")).hasMessageContaining("has not accepted");
    assertThatThrownBy(() -> KeyRotation.drop(accepted, "new", List.of()))
        .hasMessageContaining("does not send");
    assertThatThrownBy(
            () -> KeyRotation.accept(accepted, new KeyRotation.NewKey(key("x", 3), false)))
        .hasMessageContaining("under way");
    assertThatThrownBy(() -> KeyRotation.accept(OLD, new KeyRotation.NewKey(key("old", 3), false)))
        .hasMessageContaining("another key");
    assertThat(KeyRotation.drop(accepted, "old", List.of())).isEqualTo(accepted);
  }
}
