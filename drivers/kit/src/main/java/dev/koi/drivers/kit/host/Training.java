package dev.koi.drivers.kit.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.koi.drivers.kit.contract.Invocation;
import dev.koi.drivers.kit.contract.Text;
import dev.koi.drivers.kit.io.Command;
import dev.koi.drivers.kit.io.Conditions;
import dev.koi.drivers.kit.io.Disk;
import dev.koi.drivers.kit.io.DiskGauge;
import dev.koi.drivers.kit.io.Locks;
import dev.koi.drivers.kit.io.Processes;
import dev.koi.drivers.kit.policy.Checksums;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import jdk.net.ExtendedSocketOptions;

/**
 * Loads a driver's classes and the parts of the JDK that it uses, for the AOT cache. It needs no
 * database.
 */
final class Training {
  private Training() {}

  static void run(Driver driver, Invocation call) throws IOException {
    for (String jar : System.getProperty("java.class.path").split(":", -1)) {
      loadClasses(jar);
    }
    Path folder = Files.createTempDirectory("koi-driver-");
    try {
      useSocket(driver, folder.resolve("socket"));
      Path file = folder.resolve("file");
      Disk.publish(file, new Command(call, "cat").input("%08X".formatted(1)).run().out());
      Locks.tryWith(file, () -> Disk.rewriteRaw(file, String.join("", Disk.tail(file, 1))));
      new Command(call, "cat", file)
          .relay(line -> Checksums.sha256().update(HexFormat.of().parseHex(line)));
      new Conditions(folder, folder).isDue("training", Duration.ZERO);
      new DiskGauge().measure(call, List.of(folder));
      Processes.userOf(folder);
      Processes.signal(call, ProcessHandle.current().pid(), "0");
    } finally {
      Disk.deleteTree(folder);
    }
  }

  private static void loadClasses(String jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar)) {
      for (String name : zip.stream().map(ZipEntry::getName).toList()) {
        if (name.startsWith("dev/koi/") && name.endsWith(".class")) {
          Class.forName(Text.before(name, ".class").replace('/', '.'));
        }
      }
    } catch (ClassNotFoundException e) {
      throw new IOException("cannot load a class of " + jar, e);
    }
  }

  private static void useSocket(Driver driver, Path path) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(path);
    try (ServerSocketChannel server =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        SocketChannel client = SocketChannel.open(address)) {
      client.getOption(ExtendedSocketOptions.SO_PEERCRED);
      client.write(UTF_8.encode("status\0/\0\0"));
      new Resident(driver, server).answer(server.accept());
    }
  }
}
