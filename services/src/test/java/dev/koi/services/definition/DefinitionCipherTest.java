package dev.koi.services.definition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.koi.config.keys.Key;
import dev.koi.config.keys.KeyFile;
import dev.koi.config.keys.KeyRotation;
import dev.koi.wire.api.Bundle;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefinitionCipherTest {

  private static final String SECRETS =
      """
      notify { webhooks "http://127.0.0.1/hunter-hook" }
      fence {
        command "/bin/off --password=hunter-argument"
        node a {
          agent fence_x
          password hunter-fence
        }
      }
      node b { notify { slack "http://127.0.0.1/hunter-slack" } }
      service app {
        type run
        command "/bin/app postgres://u:hunter/url@h/db"
        secret key.pem { text "hunter-file\\nhunter-line\\n" }
        secret key.der { base64 "hunterAA" }
        environment {
          DB_PASSWORD hunter-variable
          REDISCLI_AUTH hunter-auth
          DSN "host=h password=hunter-dsn"
          MODE plain
        }
        node b { environment { TOKEN hunter-node } }
      }
      service agent { template ocf agent heartbeat:x passwd hunter-parameter }
      """;

  private final DefinitionCipher cipher = new DefinitionCipher(bytes(1));

  private static byte[] bytes(int value) {
    byte[] bytes = new byte[Key.LENGTH];
    Arrays.fill(bytes, (byte) value);
    return bytes;
  }

  static Definition parse(String text) {
    DefinitionParser.Result result = DefinitionParser.parse("c.conf", text);
    assertThat(result.mistakes()).isEmpty();
    return result.definition();
  }

  @Test
  void noSecretIsInABundleAnExportOrADifference() throws IOException {
    Bundle bundle = cipher.seal(parse(SECRETS));
    assertThat(bundle.text()).contains("MODE plain").doesNotContain("hunter");
    assertThat(new String(bundle.content().secrets().toArray(), ISO_8859_1))
        .doesNotContain("hunter");
    Definition changed = cipher.hide(parse(SECRETS.replace("hunter-file", "hunter-other")));
    DefinitionDiff difference = DefinitionDiff.between(DefinitionCipher.peek(bundle), changed);
    assertThat(difference.summary()).isEqualTo("change service app");
    assertThat(String.join("\n", difference.lines())).contains("key.pem").doesNotContain("hunter");
    assertThat(cipher.open(bundle).text()).isEqualTo(parse(SECRETS).text());
  }

  @Test
  void anExportGivesTheSameBundle() throws IOException {
    Bundle bundle = cipher.seal(parse(SECRETS));
    Definition export = parse(bundle.text());
    Definition resolved = DefinitionCipher.resolve(export, cipher.secrets(cipher.open(bundle)));
    assertThat(DefinitionCipher.unresolved(export)).isNotEmpty();
    assertThat(cipher.seal(resolved)).isEqualTo(bundle);
  }

  @Test
  void aMessageLosesAlsoThePasswordInsideAValue() {
    String message = "hunter-line, hunter-dsn and hunter/url failed in mode plain";
    assertThat(DefinitionCipher.redactor(parse(SECRETS)).apply(message))
        .isEqualTo("(secret), (secret) and (secret) failed in mode plain");
  }

  @Test
  void aRotatedKeyCountsOnlyForTheBundlesThatWereStored() throws Exception {
    KeyFile first = KeyFile.generate(bytes(1), "k1");
    DefinitionCipher old = DefinitionCipher.of(first);
    Bundle stored = old.seal(parse(SECRETS));
    Bundle later = old.seal(parse(SECRETS + "group later { }\n"));
    KeyFile second = rotation(first, 2, List.of(stored.id())).getLast();
    KeyFile third = rotation(second, 3, List.of(stored.id(), later.id())).getLast();

    for (KeyFile file : List.of(second, third)) {
      assertThat(KeyFile.parse(file.text())).isEqualTo(file);
      DefinitionCipher rotated = DefinitionCipher.of(file);
      assertThat(rotated.open(stored).text()).isEqualTo(parse(SECRETS).text());
      assertThatThrownBy(() -> rotated.open(later)).hasMessageContaining("has been rotated");
      assertThatThrownBy(() -> old.open(rotated.seal(parse(SECRETS))))
          .hasMessageContaining("another cluster key");
      assertThat(
              DefinitionCipher.resolve(DefinitionCipher.peek(later), rotated.secrets(later)).text())
          .isEqualTo(old.open(later).text());
    }
  }

  @Test
  void nodesThatAreOneStepOfARotationApartAcceptEachOthersBundles() throws Exception {
    List<DefinitionCipher> steps =
        rotation(KeyFile.generate(bytes(1), "k1"), 2, List.of()).stream()
            .map(DefinitionCipher::of)
            .toList();
    Definition plain = parse(SECRETS);
    for (int step = 1; step < steps.size(); step++) {
      assertThat(steps.get(step).open(steps.get(step - 1).seal(plain)).text())
          .isEqualTo(plain.text());
      assertThat(steps.get(step - 1).open(steps.get(step).seal(plain)).text())
          .isEqualTo(plain.text());
    }
  }

  @Test
  void aRevisionFromTheMiddleOfARotationOutlastsLaterOnes() throws Exception {
    KeyFile file = KeyFile.generate(bytes(1), "k1");
    Bundle stored = DefinitionCipher.of(rotation(file, 2, List.of()).get(2)).seal(parse(SECRETS));
    for (int number = 2; number < 30; number++) {
      file = rotation(file, number, List.of(stored.id())).getLast();
      assertThat(DefinitionCipher.of(file).open(stored).text()).isEqualTo(parse(SECRETS).text());
    }
    assertThat(file.signing().former()).hasSizeLessThan(20);
  }

  /** The key file before the rotation, and after each step. */
  private static List<KeyFile> rotation(KeyFile file, int number, List<String> stored)
      throws Exception {
    Key key = new Key("k" + number, bytes(number));
    KeyFile accepted =
        KeyRotation.accept(
            file, KeyRotation.NewKey.parse(new KeyRotation.NewKey(key, true).line()));
    KeyFile sealed = KeyRotation.seal(KeyFile.parse(accepted.text()), key.id());
    return List.of(file, accepted, sealed, KeyRotation.drop(sealed, key.id(), stored));
  }

  @Test
  void belowLevel4NoStepOfAKeyRotationChangesTheBundle() throws Exception {
    KeyFile first = KeyFile.generate(bytes(1), "k1");
    KeyFile accepted =
        KeyRotation.accept(first, new KeyRotation.NewKey(new Key("k2", bytes(2)), false));
    KeyFile sealed = KeyRotation.seal(accepted, "k2");
    assertThat(List.of(first, accepted, sealed, KeyRotation.drop(sealed, "k2", List.of())))
        .extracting(file -> DefinitionCipher.of(KeyFile.parse(file.text())).seal(parse(SECRETS)))
        .containsOnly(new DefinitionCipher(first.serviceSecret().secret()).seal(parse(SECRETS)));
  }

  /** It would get the id, key and nonce of the definition with the values. */
  @Test
  void aDefinitionWithAReferenceIsNotSealed() {
    Definition hidden = cipher.hide(parse(SECRETS));
    assertThatThrownBy(() -> cipher.seal(hidden))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("reference");
  }

  @Test
  void aChangedBundleIsRefused() throws IOException {
    Bundle bundle = cipher.seal(parse(SECRETS));
    Bundle.Content content = bundle.content();
    Bundle edited =
        Bundle.of(
            bundle.id(),
            new Bundle.Content(content.text().replace("plain", "other"), content.secrets()));
    Bundle stripped =
        Bundle.of(
            bundle.id(), new Bundle.Content(content.text(), Bundle.EMPTY.content().secrets()));
    Bundle cut = new Bundle(bundle.id(), List.of(bundle.pieces().getFirst().substring(0, 40)));
    assertThatThrownBy(() -> new DefinitionCipher(bytes(2)).open(bundle))
        .hasMessageContaining("another cluster key");
    assertThatThrownBy(() -> cipher.open(edited)).hasMessageContaining("another cluster key");
    assertThatThrownBy(() -> cipher.open(cut)).hasMessageContaining("cannot be read");
    assertThatThrownBy(() -> cipher.open(stripped)).hasMessageContaining("secrets");
  }
}
