package dev.koi.drivers.postgresql.facts;

import dev.koi.drivers.kit.contract.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The file postmaster.pid, which the server writes line by line. What is not there yet is 0 or
 * empty.
 */
public record Postmaster(long pid, String port, String socket, String address, String phase) {

  public static Postmaster parse(String directory, String text) {
    List<String> lines = new ArrayList<>(Text.lines(text.substring(0, text.lastIndexOf('\n') + 1)));
    lines.addAll(Collections.nCopies(8, ""));
    String socket = lines.get(4);
    boolean relative = !socket.isEmpty() && !socket.startsWith("/") && !socket.startsWith("@");
    return new Postmaster(
        Text.isNumber(lines.getFirst()) ? Long.parseLong(lines.getFirst()) : 0,
        lines.get(3),
        relative ? directory + "/" + socket : socket,
        lines.get(5),
        lines.get(7).isBlank() ? "starting" : lines.get(7).strip());
  }

  /** Empty if it has no socket, or one with an abstract name. */
  public Optional<Path> socketFile() {
    return socket.startsWith("/")
        ? Optional.of(Path.of(socket, ".s.PGSQL." + port))
        : Optional.empty();
  }

  /** Whether it accepts connections. */
  public boolean isReady() {
    return phase.equals("ready");
  }

  public boolean isStarting() {
    return phase.equals("starting");
  }

  public boolean isStopping() {
    return phase.equals("stopping");
  }
}
