package dev.koi.cli.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ParserTest {

  @TempDir Path folder;

  private String parse(String text) throws IOException, ImportException {
    Path file = Files.writeString(folder.resolve("k.conf"), text);
    NodeFile node = new NodeFile("a", "a", file, false);
    return shape(Parser.parse("k.conf", new Preprocessor(node, new Findings()).read()).children());
  }

  private static String shape(List<Statement> statements) {
    return statements.stream()
        .map(s -> s.text() + (s.block() == null ? "" : "(" + shape(s.children()) + ")"))
        .collect(Collectors.joining(";"));
  }

  @Test
  void bracesStandAnywhere() throws Exception {
    assertEquals("a b(c(d);e);f()", parse("a b{c{d}e}f{}"));
    assertEquals(
        "a b(c(d);e);f()", parse("\uFEFFa b\r\n! x\r\n{ c\r\n{\r\nd }\r\ne\r\n} f {\r\n}"));
  }

  @Test
  void conditionsVariablesAndLoops() throws Exception {
    assertEquals("x 1;y 4", parse("@a x 1\n@b x 2\n@^a y 3\n@^b y 4"));
    assertEquals("x 2 2.0 $N.0 $U", parse("$N=1\n@a $N=2\nx $N ${N}.0 $N.0 $U"));
    assertEquals("i(n 7);z", parse("$B= \\\n i { \\\n # c\n n $N \\\n }\n$N=7\n$B\nz"));
    assertEquals("n 1;n 3;n a", parse("~SEQ(I, 1, 2, 4) n $I\n~SEQx(I, 10, 10) n $I"));
    assertEquals("1 x;2 y", parse("~LST({A, B}, {1, x}, {2, y}) $A $B"));
  }

  @Test
  void includesAreSortedAndStartAtTheIncludingFile() throws Exception {
    Path more = Files.createDirectory(folder.resolve("conf.d"));
    Files.writeString(more.resolve("2.conf"), "two\ninclude inner");
    Files.writeString(more.resolve("1.conf"), "one");
    Files.writeString(more.resolve(".0.conf"), "hidden");
    Files.writeString(more.resolve("inner"), "three");
    assertEquals("a(one;two;three)", parse("a {\ninclude conf.d/*.conf\n}"));
    assertEquals("one;two;three", parse("include /etc/keepalived/conf.d/?.conf"));
    assertEquals("three;one", parse("include conf.d/{inner,1.conf}\ninclude none"));
  }

  @Test
  void brokenFilesAreRefusedWithTheirLine() {
    for (String text :
        List.of(
            "\na {",
            "\n}",
            "\n{ a }",
            "\nincludem none",
            "\ninclude k.conf",
            "$A=$A\n$A",
            "\n~SEQ(I, 1, 0, 2) x",
            "\ninclude [")) {
      String message = assertThrows(ImportException.class, () -> parse(text), text).getMessage();
      assertTrue(String.valueOf(message).contains("k.conf:2: "), message);
    }
  }
}
