package dev.koi.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.cli.Koi;
import dev.koi.cli.definition.Input;
import dev.koi.cli.definition.World;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NarrowTerminalTest {

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Test
  void helpWorksInFewerColumnsThanPicocliAccepts() {
    assertThat(Koi.run(new String[] {"config", "check", "--help"}, world("40"))).isZero();
    assertThat(output.toString(StandardCharsets.UTF_8)).contains("koi config check");
  }

  @Test
  void aSerialConsoleWithoutASizeHasTheDefaultWidth() {
    assertThat(world("0").width()).isEqualTo(world("").width());
  }

  private World world(String columns) {
    PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
    Input input = new Input(InputStream.nullInputStream(), () -> false);
    return new World(out, out, Map.of("COLUMNS", columns), false, input);
  }
}
