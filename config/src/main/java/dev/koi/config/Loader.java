package dev.koi.config;

import dev.koi.config.info.Entry;
import dev.koi.config.info.InfoText;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Parsed;
import dev.koi.config.info.Position;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * From files to a {@link Configuration}. Every mistake is reported, all at once; nothing invalid
 * becomes a default.
 */
public final class Loader {

  /** The original's search path; the first that exists counts, the other is not looked at. */
  private static final List<Path> SEARCHED =
      List.of(Path.of("./koi.conf"), Path.of("/etc/koi/koi.conf"));

  /** What a command says when {@link #defaultFiles} finds none. */
  public static final String NO_FILE =
      "no koi.conf here or in /etc/koi: name one with -f, or write one with 'koi init'";

  private Loader() {}

  /** The file to load when none was named: {@code ./koi.conf}, else {@code /etc/koi/koi.conf}. */
  public static List<Path> defaultFiles() {
    return firstThatExists(SEARCHED);
  }

  static List<Path> firstThatExists(List<Path> searched) {
    return searched.stream().filter(Files::exists).limit(1).toList();
  }

  /**
   * Loads files, of which later ones overlay earlier ones key by key.
   *
   * @param files none: an error that says where {@link #defaultFiles} has looked
   */
  public static Loaded load(List<Path> files) {
    return load(files, Map.of(), null, false);
  }

  /** The same for a node that is called so if no file says otherwise; null: nobody knows. */
  public static Loaded load(List<Path> files, @Nullable NodeName otherwise) {
    return load(files, Map.of(), otherwise, false);
  }

  /** The same for a node that starts: a group that breaks a rule is left out, see {@link GroupChecks}. */
  public static Loaded loadAtStart(List<Path> files, @Nullable NodeName otherwise) {
    return load(files, Map.of(), otherwise, true);
  }

  /** The same as if the node's copy of the cluster definition had these settings. */
  public static Loaded loadWith(List<Path> files, NodeName otherwise, String defined) {
    return load(files, Map.of(), otherwise, false, defined);
  }

  /** The same as if some files, by canonical path, had other texts. */
  static Loaded load(List<Path> files, Map<Path, String> instead) {
    return load(files, instead, null, false);
  }

  private static Loaded load(
      List<Path> files, Map<Path, String> instead, @Nullable NodeName otherwise, boolean starting) {
    try {
      return load(files, instead, otherwise, starting, DefinedSettings.readIfAllowed(files));
    } catch (IOException e) {
      String file = DefinedSettings.file(files).toString();
      Problem unread = new Problem(Severity.ERROR, file, 1, 1, "cannot read it: " + e.getMessage());
      return new Loaded(null, List.of(unread), null);
    }
  }

  private static Loaded load(
      List<Path> files,
      Map<Path, String> instead,
      @Nullable NodeName otherwise,
      boolean starting,
      String defined) {
    if (files.isEmpty()) {
      String searched = SEARCHED.stream().map(Path::toString).collect(Collectors.joining(" and "));
      Problem nothing =
          new Problem(
              Severity.ERROR,
              "",
              1,
              1,
              "no configuration: looked for "
                  + searched
                  + "; -f names another file, 'koi init' writes one");
      return new Loaded(null, List.of(nothing), null);
    }
    List<Parsed> parsed = new ArrayList<>();
    Problems problems = new Problems();
    for (Path file : files) {
      problems.file(file.toString());
      parsed.add(InfoText.read(file, instead));
    }
    List<Mistake> overlaps = List.of();
    if (!defined.isEmpty()) {
      List<Entry> local = parsed.stream().flatMap(file -> file.entries().stream()).toList();
      parsed.add(DefinedSettings.parse(files, defined, local));
      overlaps = DefinedSettings.overlaps(local, parsed.getLast().entries());
      overlaps.forEach(overlap -> problems.warning(overlap.at(), overlap.text()));
    }
    Position origin = new Position(files.getFirst().toString(), 1, 1);
    Review.Defined copy = new Review.Defined(defined, overlaps);
    return check(parsed, problems, origin, otherwise, files, instead.isEmpty(), starting, copy);
  }

  private static void readPeers(List<Path> files, Values values, Problems problems) {
    if (files.isEmpty() || values.get(ClusterSettings.ELECTORS).isEmpty()) {
      return;
    }
    try {
      values.peers(PeersFile.read(files));
    } catch (IOException e) {
      Position at = new Position(PeersFile.of(files.getLast()).toString(), 1, 1);
      problems.warning(at, "no node starts with this file: " + e.getMessage());
    }
  }

  /**
   * Loads a text, as that of a file which is about to be written.
   *
   * @param file what to call the text in problems; what it includes is looked for beside that
   */
  public static Loaded parse(String file, String text) {
    Problems problems = new Problems();
    problems.file(file);
    Position origin = new Position(file, 1, 1);
    List<Parsed> parsed = List.of(InfoText.parse(file, text));
    return check(parsed, problems, origin, null, List.of(), false, false, Review.Defined.NONE);
  }

  private static Loaded check(
      List<Parsed> files,
      Problems problems,
      Position origin,
      @Nullable NodeName otherwise,
      List<Path> paths,
      boolean onDisk,
      boolean starting,
      Review.Defined defined) {
    Predicate<String> open = onDisk ? OpenFile::isOpen : _ -> false;
    Walk walk = new Walk(problems);
    boolean complete = true;
    Set<String> unterminated = new HashSet<>();
    for (Parsed file : files) {
      file.mistakes().forEach(problems::syntax);
      file.warnings().forEach(each -> problems.warning(each.at(), each.text(), Suspicion.POSSIBLE));
      unterminated.addAll(file.unterminated());
      complete &= file.mistakes().isEmpty();
      walk.file(file.entries());
    }
    readPeers(paths, walk.values(), problems);
    if (!paths.isEmpty()) {
      GatewayMark.apply(walk.values(), origin);
    }
    DurationSlips.check(walk.values(), problems);
    walk.groups().values().forEach(group -> DurationSlips.check(group.values(), problems));
    ApiSettings.check(walk.values(), problems);
    Checks checks = new Checks(walk.values(), problems, origin, otherwise, open);
    Map<GroupName, GroupConfig> groups =
        new GroupChecks(walk, problems, otherwise, starting)
            .accepted(new GroupSections(walk.values(), problems).read(walk.groups()), checks);
    checks.run(groups, walk.ofDefault(), walk.fence(), complete);
    new StoreChecks(walk.values(), problems, origin).run(open);
    FenceChecks fence = new FenceChecks(walk.values(), walk.fence(), problems);
    fence.checkText();
    if (onDisk) {
      NodeName named = walk.values().find(NodeSettings.NAME);
      fence.checkMachine(open, named == null ? otherwise : named);
    }
    Map<NodeName, FenceAgent> agents = walk.fence().agents();
    Configuration configuration =
        new Assembly(walk.values(), walk.ofDefault(), problems, otherwise).configuration(agents, groups);
    boolean device = configuration.node().guards().device() != null;
    NodeName self = configuration.node().name() == null ? otherwise : configuration.node().name();
    new TiebreakChecks(walk.values(), problems, origin).run(configuration, self);
    Map<GroupName, ConfiguredFolders.Content> folders =
        onDisk && !problems.hasErrors()
            ? new ConfiguredFolders(walk, configuration, problems).check(self)
            : Map.of();
    String flat = configuration.service().folder();
    Review review =
        new Review(problems.inOrder(), walk.sections(), unterminated, groups, flat, folders, defined);
    Stated stated = new Stated(walk.values(), walk.ofDefault(), agents, groups, device, review);
    return problems.hasErrors()
        ? new Loaded(null, problems.inOrder(), null)
        : new Loaded(configuration, problems.inOrder(), stated);
  }
}
