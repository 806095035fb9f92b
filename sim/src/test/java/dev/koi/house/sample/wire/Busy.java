package dev.koi.house.sample.wire;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;

/** One method for each facility, named after it. */
final class Busy {

  Predicate<Path> files() {
    return Files::isReadable;
  }

  Process processes() throws IOException {
    return new ProcessBuilder("true").start();
  }

  DatagramSocket network() throws IOException {
    return new DatagramSocket();
  }

  void console() {
    System.out.println();
  }

  void flushes(FileChannel channel) throws IOException {
    channel.force(true);
  }
}
