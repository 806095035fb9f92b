package dev.koi.node.start;

import dev.koi.node.port.Reread;
import dev.koi.node.real.Priority;
import java.io.IOException;
import java.io.OutputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code koinode --train}: two clusters of three on loopback, one with a store and one without, all in
 * this process and in one temporary folder. They live through what moves a master, so that the build can
 * record which classes a daemon needs (the AOT cache). Those that it needs for nothing else count most: to
 * find and link them would take longer than the move. Then it says {@value #DONE}, and they go on until
 * standard input ends, for {@code koi} is trained on them. Nobody else calls it.
 */
final class Training {

  static final String DONE = "trained";

  private final Path folder;

  private Training(Path folder) {
    this.folder = folder;
  }

  static int run() throws IOException {
    Path folder = Files.createTempDirectory("koi-train");
    try {
      Training training = new Training(folder);
      training.writeService();
      training.live(
          List.of(
              training.cluster(List.of("a", "b", "c"), "electors \"a, b, c\""),
              training.cluster(List.of("d", "e", "f"), "quorum 2")));
      return 0;
    } finally {
      remove(folder);
    }
  }

  private void live(List<List<Trainee>> clusters) throws IOException {
    Signals.onReload(() -> {});
    Priority.read();
    List<Trainee> all = clusters.stream().flatMap(List::stream).toList();
    Options any = all.getFirst().options();
    Reread.Fresh plan = Trainee.plan(new Reader(any));
    try (Logging.Open log = Logging.open(any, plan.configuration(), plan.name())) {
      try {
        all.forEach(trainee -> trainee.begin(log));
        for (List<Trainee> cluster : clusters) {
          moveTheMaster(cluster, log);
        }
        System.out.println(DONE);
        System.in.transferTo(OutputStream.nullOutputStream());
      } finally { // also if one fails: the guards of a daemon that is just gone wait an hour for the next
        all.forEach(Trainee::stop);
        all.forEach(Trainee::awaitEnd);
      }
    }
  }

  /** By order, by the end of its node, and by order again beside one that begins after a run before. */
  private static void moveTheMaster(List<Trainee> cluster, Logging.Open log) throws IOException {
    Trainee second = cluster.get(1);
    cluster.getFirst().promote();
    second.promote();
    second.stop();
    second.awaitEnd();
    second.begin(log);
    cluster.getLast().promote();
    cluster.getFirst().promote();
  }

  /** One file that does all: nothing. */
  private void writeService() throws IOException {
    Path script = Files.createDirectories(folder.resolve("services")).resolve("nothing");
    Files.writeString(script, "#!/bin/sh\nexit 0\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private List<Trainee> cluster(List<String> names, String rule) throws IOException {
    List<Integer> ports = freePorts(names.size());
    String transport = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(", "));
    List<Trainee> cluster = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Path home = Files.createDirectories(folder.resolve(names.get(i)));
      String text =
          """
          node { name %s
            port %d
            runner true
            state_dir "%s/state"
            run_dir "%s/run" }
          cluster { password train-train-train
            transport "%s"
            %s }
          service { folder "%s/services"
            workingdir "%s/services" }
          group default { leftovers /nonexistent/koi-train }
          time { profile fast }
          """
              .formatted(names.get(i), ports.get(i), home, home, transport, rule, folder, folder);
      Files.writeString(home.resolve("koi.conf"), text);
      cluster.add(new Trainee(home));
    }
    return cluster;
  }

  /** Different ones, since all are taken before the first is given back. */
  static List<Integer> freePorts(int count) throws IOException {
    List<DatagramSocket> probes = new ArrayList<>();
    try {
      for (int i = 0; i < count; i++) {
        probes.add(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
      }
      return probes.stream().map(DatagramSocket::getLocalPort).toList();
    } finally {
      probes.forEach(DatagramSocket::close);
    }
  }

  static void remove(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }
}
