package dev.koi.node.install;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.koi.config.Loaded;
import dev.koi.config.Loader;
import dev.koi.config.keys.KeyFile;
import dev.koi.core.name.NodeName;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.Target;
import dev.koi.node.port.Reread;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The files of a node named a, in a folder. No service is run. */
final class TestNode {

  private static final KeyFile KEY = KeyFile.generate(new byte[32], "k");

  final Path root;
  final List<Path> files;
  private long revision;

  /** In the further sections of its koi.conf, {@code @/} stands for the folder. */
  TestNode(Path root, String sections) throws IOException {
    this.root = root;
    this.files = List.of(root.resolve("koi.conf"));
    write("key", KEY.text(), "rw-------");
    Files.createDirectories(root.resolve("services"));
    String text =
        """
        node { name a runner true state_dir "@/state" run_dir "@/run" }
        cluster { keyfile "@/key" }
        service { folder "@/services" }
        """;
    write("koi.conf", (text + sections + "\n").replace("@/", root + "/"), "rw-------");
  }

  static Definition parse(String text) {
    DefinitionParser.Result result = DefinitionParser.parse("c.conf", text + "\n");
    assertThat(result.mistakes()).isEmpty();
    return result.definition();
  }

  Reread.Fresh read() {
    Loaded loaded = Loader.loadAtStart(files, null);
    assertThat(loaded.configuration()).as(loaded.problems().toString()).isNotNull();
    return new Reread.Fresh(
        loaded.configuration(), loaded.stated(), new NodeName("a"), KEY.ring(), List.of());
  }

  LocalNode local() {
    return new LocalNode(files, read(), Map.of("PATH", root + "/bin:/usr/bin:/bin"), null);
  }

  static DefinitionCipher cipher() {
    return new DefinitionCipher(KEY.serviceSecret().secret());
  }

  /** Of the next revision, whose content is that of revision {@code origin}. */
  Target target(Target.Mode mode, long origin) {
    revision++;
    return new Target(
        mode, revision, revision, origin, "", 0, revision, null, RolloutOptions.DEFAULT);
  }

  CopyPlan plan(Definition definition, Target.Mode mode, long origin) throws IOException {
    return new CopyPlan(local(), target(mode, origin), definition, _ -> true);
  }

  CopyPlan plan(String text) throws IOException {
    return plan(parse(text), Target.Mode.ROLL_OUT, revision + 1);
  }

  List<String> errors(String text) throws IOException {
    return plan(text).errors.stream().map(NodePlan.Finding::text).toList();
  }

  /** Returns the changes, such as {@code app ADD}. */
  List<String> apply(String text) throws IOException {
    return install(plan(text));
  }

  List<String> install(CopyPlan plan) throws IOException {
    assertThat(plan.errors).isEmpty();
    PlanWriter.commit(plan, true);
    FileTransaction.recover(plan.node.copyFolder());
    return plan.services.stream().map(s -> s.change().service() + " " + s.change().kind()).toList();
  }

  Path path(String name) {
    return root.resolve(name);
  }

  Path write(String name, String text, String mode) throws IOException {
    Files.createDirectories(path(name).getParent());
    return Files.setPosixFilePermissions(
        Files.writeString(path(name), text), PosixFilePermissions.fromString(mode));
  }

  Path write(String name, String text) throws IOException {
    return write(name, text, "rw-r--r--");
  }

  /** The files and links below a folder, with their modes and contents. */
  Map<String, String> tree(String folder) throws IOException {
    Map<String, String> tree = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(path(folder))) {
      for (Path path : paths.filter(p -> !Files.isDirectory(p, NOFOLLOW_LINKS)).toList()) {
        tree.put(
            path(folder).relativize(path).toString(),
            Files.isSymbolicLink(path)
                ? "-> " + Files.readSymbolicLink(path)
                : PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                    + " "
                    + Files.readString(path).replace(root + "/", "@/"));
      }
    }
    return tree;
  }
}
