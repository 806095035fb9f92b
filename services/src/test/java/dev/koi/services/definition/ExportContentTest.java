package dev.koi.services.definition;

import static dev.koi.services.definition.DefinitionCipherTest.parse;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.services.template.ServiceSecrets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an encrypted export adds to a definition, and what it says that it lacks. */
class ExportContentTest {

  private static final byte[] OLD_KEY = {1};

  private final ClientPasswords old = new ClientPasswords(new DefinitionCipher(OLD_KEY));
  private final ClientPasswords fresh = new ClientPasswords(new DefinitionCipher(new byte[] {2}));

  @Test
  void onlyTheClientsPasswordGoesToANewCluster() {
    Definition plain =
        parse("group g { service r { template redis } }\nservice p { template postgresql }");
    Definition export = parse(old.addTo(plain).text());

    assertThat(export.text())
        .contains(ServiceSecrets.derive(OLD_KEY, "g", "r", "client"))
        .containsOnlyOnce("secrets/");
    assertThat(old.removeOwnFrom(export).text()).isEqualTo(plain.text());
    assertThat(fresh.removeOwnFrom(export).text()).isEqualTo(export.text());
    assertThat(fresh.addTo(export).text()).isEqualTo(export.text());
    assertThat(fresh.statedIn(export)).containsExactly("g/r/secrets/client");
    assertThat(fresh.statedIn(plain)).isEmpty();
  }

  private static List<String> gaps(Definition export, Definition running) {
    return ExportGaps.of(
        export, Stream.of("a", "b").map(n -> new DefinitionMerge.Local(n, true, running)).toList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          stanza main                                                  | /etc/pgbackrest.conf
          tls_key /etc/ssl/db.key                                      | /etc/ssl/db.key
          tls_key db.key  secret db.key { text x }                     |
          stanza main  secret pgbackrest.conf { text "repo1-path=/b" } |
          secret pgbackrest.conf { text "repo2-host-key-file = /k" }   | /k
          secret pgbackrest.conf { text "#repo2-host-key-file=/k" }    |
          secret k { text x }  secret pgbackrest.conf { text "repo1-host-key-file=/s/85-p/k" } |
          """)
  void aFileOutsideTheServiceIsNamed(String keys, String file) {
    Definition definition = parse("service p { template postgresql\n" + keys + " }");
    assertThat(gaps(definition, definition))
        .map(gap -> gap.substring(0, gap.indexOf(", which")))
        .isEqualTo(file == null ? List.of() : List.of("default/p on a, b reads " + file));
  }

  @Test
  void aLocalServiceAndAPasswordThatWasChangedOnANodeAreNamed() {
    Definition running =
        parse(
            """
            service r { template redis  node b { secret secrets/client { text mine } } }
            service own { type run  command /bin/true }
            """);
    assertThat(gaps(old.addTo(parse("service r { template redis }")), running))
        .satisfiesExactly(
            gap -> assertThat(gap).startsWith("default/own on a, b is a local service"),
            gap -> assertThat(gap).startsWith("default/r on b has its own secrets/client"));
    assertThat(gaps(old.addTo(running), running)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "file, repo1-s3-key-secret, true",
    "file, repo2-cipher-pass, true",
    "file, repo1-s3-bucket, false",
    "secret, repo1-s3-key-secret, false"
  })
  void aRepositorysKeyInAPlainFileIsNamed(String kind, String option, boolean warns) {
    String text =
        "service p { template postgresql  %s f { text \"[global]\\n%s=hunter\" } }"
            .formatted(kind, option);
    assertThat(DefinitionParser.parse("", text).warnings())
        .hasSize(warns ? 1 : 0)
        .allMatch(warning -> warning.startsWith("f holds " + option + ", which"));
  }
}
