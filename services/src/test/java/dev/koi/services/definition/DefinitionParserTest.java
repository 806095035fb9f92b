package dev.koi.services.definition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.info.Entries;
import dev.koi.core.name.NodeName;
import dev.koi.services.ServiceFile;
import dev.koi.wire.api.Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefinitionParserTest {

  private static final NodeName A = new NodeName("a");

  private static final String SAMPLE =
      """
      time { auto_recover_time 30s }
      group web {
        prefer a
        service app {
          script start { text "#!/bin/sh\\necho grün\\n" }
          environment { MODE common }
          node a { environment { MODE own } }
        }
      }
      """;

  @TempDir Path folder;

  private DefinitionParser.Result read(byte[] bytes) throws IOException {
    return DefinitionParser.read(Files.write(folder.resolve("c.conf"), bytes));
  }

  private Definition accepted(String text) throws IOException {
    DefinitionParser.Result result = read(text.getBytes(UTF_8));
    assertThat(result.mistakes()).isEmpty();
    return result.definition();
  }

  private String mistakes(String text) throws IOException {
    return mistakes(text.getBytes(UTF_8));
  }

  private String mistakes(byte[] bytes) throws IOException {
    return read(bytes).mistakes().stream()
        .map(mistake -> mistake.toString().replace(folder + "/", ""))
        .collect(Collectors.joining("\n"));
  }

  private void write(String name, byte[] content, String mode) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    Files.setPosixFilePermissions(
        Files.write(file, content), PosixFilePermissions.fromString(mode));
  }

  private void write(String name, String content) throws IOException {
    write(name, content.getBytes(UTF_8), "rw-r--r--");
  }

  /** Each row is a definition, a bar, and the start of a message. */
  private void assertRefused(String table) throws IOException {
    for (String row : table.lines().toList()) {
      String[] cells = row.split(" \\| ", 2);
      assertThat(mistakes(cells[0] + "\n")).as(cells[0]).contains("c.conf:" + cells[1]);
    }
  }

  @Test
  void lineEndsMarksAndEncodingsGiveTheSameDefinition() throws IOException {
    String expected = accepted(SAMPLE).text();
    for (byte[] variant :
        List.of(
            SAMPLE.replace("\n", "\r\n").getBytes(UTF_8),
            ("\uFEFF" + SAMPLE).getBytes(UTF_8),
            SAMPLE.replace("  ", "\t").strip().getBytes(UTF_8),
            SAMPLE.getBytes(UTF_16),
            SAMPLE.getBytes(ISO_8859_1))) {
      assertThat(mistakes(variant)).isEmpty();
      assertThat(read(variant).definition().text()).isEqualTo(expected);
    }
  }

  @Test
  void aNodeGetsItsOwnValues() throws IOException {
    Definition definition = accepted(SAMPLE + "node a { time { auto_recover_time 9s } }\n");
    NodeName b = new NodeName("b");
    assertThat(Entries.write(definition.services(A).getFirst().keys())).contains("MODE own");
    assertThat(Entries.write(definition.services(b).getFirst().keys())).contains("MODE common");
    assertThat(Entries.write(definition.settings(A))).contains("9s").doesNotContain("30s");
    assertThat(Entries.write(definition.settings(b))).contains("30s").doesNotContain("9s", "app");
  }

  @Test
  void aNodesOwnInterfacesReplaceAllOthers() throws IOException {
    Definition definition =
        accepted(
            "service s { type link interface x interface y node a { interface u interface v } }");
    assertThat(Entries.write(definition.services(A).getFirst().keys()))
        .isEqualTo("type link\ninterface u\ninterface v\n");
    assertThat(Entries.write(definition.services(new NodeName("b")).getFirst().keys()))
        .isEqualTo("type link\ninterface x\ninterface y\n");
  }

  @Test
  void mistakesHaveAPlaceAndACause() throws IOException {
    assertRefused(
        """
        ; nothing | 1:1: it defines nothing
        time { | 1:6: this '{' is never closed
        time { auto_recover_time soon } | 1:26: time.auto_recover_time:
        revision x | 1:10: revision: expected the number
        cluster { id 3 } | 1:1: section cluster stays in each node's koi.conf
        group g { folder /etc } | 1:11: group.folder stays in each node's koi.conf
        node a { service { folder /etc } } | 1:20: service.folder stays in each node's koi.conf
        node a { node { cluster_scripts true } } | 1:10: section node stays
        service s { } | 1:1: it would run nothing
        service ../s { type run } | 1:1: expected service NAME
        service s { template vipp } | 1:22:
        service s { templte nginx config x } | 1:13: unknown key 'templte'; did you mean template?
        service s { template vip } | 1:13: vip needs the key address
        service s { template nginx prot 80 } | 1:28: nginx has no parameter 'prot'; did you mean port?
        service s { template nginx port 1 port 2 } | 1:35: group default: service s: port is written twice
        service s { template nginx environment { route 1 route 2 } } | 1:50: group default
        service s { type vip address 2::2 interface a interface b } | 1:47: interface is set twice
        service s { template nginx priority 100 } | 1:37: priority: expected a number from 0 to 99
        service s { file gone { } } | 1:13: file gone: gone does not exist
        service s { file f { base64 "%%" } } | 1:13: file f: its base64 is wrong
        service s { secret f { text x executable yes } } | 1:13: secret f: executable is true or false
        service s { file f { text secret:0123456789abcdef0123 } } | 1:13: file f: it refers to a secret
        """);
  }

  @Test
  void textThatWouldBeMisreadIsRefused() throws IOException {
    assertRefused(
        """
        service s { template nginx environment { A two words } } | 1:48: this word has no value
        service s { template nginx host } | 1:28: this word has no value
        service s { template nginx environment { A 'x' } } | 1:44: a single quote does not quote
        service s { template nginx environment { A “x” } } | 1:44: a typographic quote
        service s { template nginx path = } | 1:33: '=' is read as a word
        service s { template ocf agent a:b # note } | 1:36: '#' begins a comment only
        """);
    byte[] mixed = (new String(SAMPLE.getBytes(UTF_8), ISO_8859_1) + "; é\n").getBytes(ISO_8859_1);
    assertThat(mistakes(mixed)).contains("c.conf:5:25", "save the file as UTF-8");
    assertThat(mistakes("; note\r" + SAMPLE.replace('\n', '\r')))
        .contains("convert the file to LF");
  }

  @Test
  void namesAndLinksStayInTheFolder() throws IOException {
    assertRefused(
        """
        service s { file ../x { text a } } | 1:13: expected a name inside
        service s { file /etc/x { text a } } | 1:13: expected a name inside
        service s { file a/../../x { text a } } | 1:13: expected a name inside
        service s { file .cluster { text a } } | 1:13: expected a name inside
        service s { link l { to /etc } } | 1:13: link l: expected `to FILE`
        service s { link d/l { to .. } } | 1:13: link d/l: expected `to FILE`
        service s { link l { to d } file l/x { text a } } | 1:1: l would be both a file and a folder
        service s { link a { to b } link b { to a } } | 1:13: link a leads back to itself
        service s { file service.conf/x { text a } } | 1:13: service.conf is written from
        service s { file disabled/x { text a } } | 1:13: a file named disabled
        service s { template nginx file start { text a } } | 1:13: start is a file of the template
        service s { template nginx file start/x { text a } } | 1:13: start is a file of the template
        service s { template redis link secrets { to x } } | 1:13: secrets is a folder of the template
        """);
    Files.createDirectory(folder.resolve("d"));
    Files.createSymbolicLink(folder.resolve("d/out"), Path.of("../c.conf"));
    assertThat(mistakes("service s { from d }\n")).contains("d/out is a link that may leave");
  }

  @Test
  void aFolderIsCheckedLikeTheDefinition() throws IOException {
    write("one/start", "a");
    write("two/start", "b");
    write("odd/service.conf", "link l { to /etc }\n");
    assertRefused(
        """
        service s { from one from two } | 1:22: group default: service s: file start is written twice
        service s { from one fall 1 fall 2 } | 1:29: fall is written twice
        service s { from odd } | 1:13: odd/service.conf:1:1: link is no key of a service.conf
        """);
  }

  @Test
  void aFolderGivesItsFilesButNotTheDefinitionItself() throws IOException {
    write("start", "#!/bin/sh\n".getBytes(UTF_8), "rwxr-xr-x");
    write("conf/key", "closed".getBytes(UTF_8), "rw-r-----");
    write("app.log", "left out");
    var files = accepted("service s { from . }\n").services(A).getFirst().files();
    assertThat(files).containsOnlyKeys("start", "conf/key");
    assertThat(files.get("start").type()).isEqualTo(ServiceFile.Type.SCRIPT);
    assertThat(files.get("conf/key").secret()).isTrue();
  }

  @Test
  void whatIsTooLargeIsRefusedWithItsLimit() throws IOException {
    write("big", "x".repeat(ServiceFile.MAX_BYTES + 1));
    write("d/one", "x".repeat(200_000));
    write("d/two", "x".repeat(250_000));
    write("d/three", "x".repeat(100_000));
    assertThat(mistakes("service s { file big { } }\n"))
        .isEqualTo("c.conf:1:13: big has 262145 bytes, and the limit for one file is 262144");
    assertThat(mistakes("service s { file d/one { } file d/two { } file d/three { } }\n"))
        .contains("the limit is 524288", "the largest is d/two");
    assertThat(mistakes("service s { from d }\n"))
        .contains("c.conf:1:13: the files of d have more than 524288 bytes");
  }

  @Test
  void anyBytesSurviveAnExport() throws IOException {
    List<byte[]> contents = new ArrayList<>();
    for (String text :
        List.of(
            "",
            "\n",
            "a\r\nb\rc\t",
            "\uFEFFmark",
            "\"q\" \\ \\n ; # { }\\",
            "#include \"x\"\n",
            "Ã© \u2028 \u202E \u0085 \0",
            "Ã© “x”",
            "x".repeat(999) + "😀".repeat(600),
            "secret:0123456789abcdef0123")) {
      contents.add(text.getBytes(UTF_8));
    }
    byte[] noise = new byte[3000];
    new Random(1).nextBytes(noise);
    contents.addAll(List.of(noise, "é".getBytes(ISO_8859_1), "a".getBytes(UTF_16)));
    for (int i = 0; i < contents.size(); i++) {
      write("d/open" + i, contents.get(i), "rw-r--r--");
      write("d/closed" + i, contents.get(i), "rwx------");
    }
    DefinitionCipher cipher = new DefinitionCipher(new byte[32]);
    Bundle bundle = cipher.seal(accepted("service s { from d }\n"));
    String export = String.join("\n", bundle.text().lines().toList());
    Definition again =
        DefinitionCipher.resolve(accepted(export), cipher.secrets(cipher.open(bundle)));
    assertThat(cipher.seal(again)).isEqualTo(bundle);
    var files = again.services(A).getFirst().files();
    for (int i = 0; i < contents.size(); i++) {
      assertThat(files.get("open" + i).content().toArray()).isEqualTo(contents.get(i));
      assertThat(files.get("closed" + i).content().toArray()).isEqualTo(contents.get(i));
    }
  }

  @Test
  void aMessageRepeatsNoSecret() throws IOException {
    for (String text :
        List.of(
            "service s { type run command x environment { PASSWORD my hunter2 } }",
            "service s { type systemd unit \"http://u:hunter2@h x\" }",
            "notify { slack hunter2 }",
            "fence { defaults { password my hunter2 } }")) {
      assertThat(mistakes(text + "\n")).as(text).isNotEmpty().doesNotContain("hunter2");
    }
  }

  @Test
  void theNameOfAMissingKeyFileIsShown() {
    String text = "service db { template postgresql tls_key server.key secret server.key { } }\n";
    assertThat(DefinitionParser.parse("/nowhere/c.conf", text).mistakes().toString())
        .contains("secret server.key: /nowhere/server.key does not exist");
  }
}
