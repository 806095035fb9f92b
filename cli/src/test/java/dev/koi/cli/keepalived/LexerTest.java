package dev.koi.cli.keepalived;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class LexerTest {

  private static final Place PLACE = new Place("f", 1);

  @Test
  void commentsBeginOutsideDoubleQuotes() throws ImportException {
    assertEquals("priority 100", Lexer.withoutComment("\tpriority 100 ! it's \"high", PLACE));
    assertEquals("a", Lexer.withoutComment("a#b", PLACE));
    assertEquals("a \"b # c!\"", Lexer.withoutComment("a \"b # c!\" # d", PLACE));
    assertEquals("a#b!", Lexer.withoutComment("a\\#b\\!", PLACE));
    assertEquals("$A=b\\", Lexer.withoutComment("$A=b # goes on \\", PLACE));
    assertThrows(ImportException.class, () -> Lexer.withoutComment("a \"b", PLACE));
  }

  @Test
  void bracesEndAStatementUnlessQuoted() {
    assertEquals(1, Lexer.endOfFirst("{ a"));
    assertEquals(1, Lexer.endOfFirst("a}"));
    assertEquals(7, Lexer.endOfFirst("a \"{}\" }"));
    assertEquals(List.of("a", "b c", "", "'d"), Lexer.words("a\"b c\" \"\" 'd"));
  }

  @Test
  void commandsHaveQuotesAndEscapes() throws ImportException {
    assertEquals(
        List.of("a b", "cd e", "", "\tA A\"", "$HOME"),
        Lexer.commandWords("'a b' c\"d e\" '' \\t\\x41\\ \\101\\\" $HOME", PLACE));
    assertThrows(ImportException.class, () -> Lexer.commandWords("it's", PLACE));
    assertThrows(ImportException.class, () -> Lexer.commandWords("a\\0", PLACE));
  }
}
