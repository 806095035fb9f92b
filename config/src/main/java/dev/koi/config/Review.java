package dev.koi.config;

import dev.koi.config.ConfiguredFolders.Content;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.core.agreed.GroupSpec;
import dev.koi.core.name.GroupName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One reading of the files, kept to find the slips that only show in comparison with the next. */
public final class Review {

  static final Review NONE =
      new Review(List.of(), List.of(), Set.of(), Map.of(), "", Map.of(), Defined.NONE);

  /**
   * The settings of the cluster definition that were read with the files.
   *
   * @param overlaps what the local files have too
   */
  public record Defined(String text, List<Mistake> overlaps) {
    static final Defined NONE = new Defined("", List.of());
  }

  /**
   * A section at the top level.
   *
   * @param head such as {@code node} or {@code group db}
   */
  record Section(String head, Position at) {
    boolean isGroup() {
      return head.startsWith(Settings.GROUP + " ");
    }
  }

  private final List<Problem> suspicious;
  private final List<Section> sections;
  private final Set<String> unterminated;
  private final Map<GroupName, GroupConfig> groups;
  private final String flatFolder;
  private final Map<GroupName, Content> folders;
  private final Defined defined;
  private final List<Section> definedSections;

  /**
   * Of one reading.
   *
   * @param unterminated the files whose last line has no line end
   * @param flatFolder that of the group {@code default}
   * @param folders empty if they were not looked at
   */
  Review(
      List<Problem> problems,
      List<Section> sections,
      Set<String> unterminated,
      Map<GroupName, GroupConfig> groups,
      String flatFolder,
      Map<GroupName, Content> folders,
      Defined defined) {
    this.defined = defined;
    this.flatFolder = flatFolder;
    this.suspicious = problems.stream().filter(p -> p.suspicion() != Suspicion.NONE).toList();
    // The definition is not edited here, so it has none of the slips that these would show.
    this.sections = sections.stream().filter(s -> !DefinedSettings.isDefined(s.at())).toList();
    this.definedSections =
        sections.stream().filter(s -> DefinedSettings.isDefined(s.at())).toList();
    this.unterminated = unterminated;
    this.groups = groups;
    this.folders = folders;
  }

  public Defined defined() {
    return defined;
  }

  /** Whether the cluster definition has a section, such as {@code fence} or {@code group db}. */
  public boolean isDefined(String head) {
    return definedSections.stream().anyMatch(section -> section.head().equals(head));
  }

  /** What a node that runs with these files shows in {@code koi status}. */
  public List<Problem> slips() {
    return suspicious.stream().filter(problem -> problem.suspicion().isSlip()).toList();
  }

  /**
   * Why a node that runs with these files refuses to reload the next ones; empty if it does not.
   */
  public List<Problem> objectionsTo(Review next) {
    Set<String> known = suspicious.stream().map(Problem::text).collect(Collectors.toSet());
    List<Problem> errors = new ArrayList<>();
    for (Problem problem : next.suspicious) {
      if (problem.suspicion() == Suspicion.GROUP_SLIP || !known.contains(problem.text())) {
        errors.add(problem.asError());
      }
    }
    if (errors.isEmpty()) {
      sections.stream()
          .map(section -> section.at().file())
          .distinct()
          .forEach(file -> truncated(file, next, errors));
      merged(next, errors);
      lostFolders(next, errors);
    }
    return errors;
  }

  /**
   * Finds a group that would be replaced because its name is mistyped in the next files.
   *
   * @param running whether a group has a master
   * @param declared whether the cluster has a group; a name that is corrected is among these
   */
  public @Nullable Problem misspeltGroup(
      Review next, Predicate<GroupName> running, Predicate<GroupName> declared) {
    List<String> removed =
        groups.keySet().stream()
            .filter(name -> !next.groups.containsKey(name) && running.test(name))
            .map(GroupName::text)
            .toList();
    for (Map.Entry<GroupName, GroupConfig> added : next.groups.entrySet()) {
      GroupName name = added.getKey();
      String head = Settings.GROUP + " " + name;
      if (groups.containsKey(name)
          || declared.test(name)
          || next.sections.stream().noneMatch(section -> section.head().equals(head))) {
        continue;
      }
      Content content = next.folders.getOrDefault(name, Content.SOMETHING);
      String similar = Closest.to(name.text(), removed.stream()).orElse(null);
      String old = content == Content.MISSING && !removed.isEmpty() ? removed.getFirst() : null;
      if (similar != null
          && (content != Content.SOMETHING || hasScriptsOf(similar, added.getValue()))) {
        old = similar;
      }
      if (old != null) {
        String text =
            ("this would stop group %s on every node and add group %s, which has no services of its"
                    + " own here; did you mean %1$s? If not, remove %1$s first, and add %2$s with a"
                    + " second reload")
                .formatted(old, name);
        return error(next.placeOf(name), text);
      }
    }
    return null;
  }

  /** Packages share a folder, in which each has a script of its name. */
  private boolean hasScriptsOf(String old, GroupConfig added) {
    GroupConfig group = groups.get(new GroupName(old));
    return group != null
        && added.type() == GroupSpec.Type.SCRIPT
        && group.folder().equals(added.folder());
  }

  /** Groups alone may be deleted from the end of a file on purpose, and so may other sections. */
  private void truncated(String file, Review next, List<Problem> errors) {
    List<String> before = headsIn(file);
    List<String> after = next.headsIn(file);
    if (after.size() >= before.size() || !before.subList(0, after.size()).equals(after)) {
      return;
    }
    Set<String> elsewhere = next.sections.stream().map(Section::head).collect(Collectors.toSet());
    List<Section> lost =
        sectionsIn(file).stream().filter(section -> !elsewhere.contains(section.head())).toList();
    if (lost.isEmpty()) {
      return;
    }
    String text =
        "the file looks truncated: it ends before "
            + lost.stream().map(Section::head).collect(Collectors.joining(", "));
    if (next.unterminated.contains(file) && !unterminated.contains(file)) {
      String advice = ", and within a line. If that is meant, end the last line with a newline";
      errors.add(error(lost.getFirst().at(), text + advice));
    } else if (lost.stream().anyMatch(Section::isGroup)
        && lost.stream().anyMatch(section -> !section.isGroup() && !servesGroups(section))) {
      String advice = ". If that is meant, remove the groups with a reload of their own";
      errors.add(error(lost.getFirst().at(), text + advice));
    }
  }

  private static boolean servesGroups(Section section) {
    return Set.of("package", "fence", "watchdog").contains(section.head());
  }

  /** Sections of one name are merged, so web2 mistyped as web1 would remove web2. */
  private void merged(Review next, List<Problem> errors) {
    if (sections.size() != next.sections.size()) {
      return;
    }
    Set<String> heads = new HashSet<>();
    Set<String> twice = new HashSet<>();
    next.sections.stream().map(Section::head).filter(head -> !heads.add(head)).forEach(twice::add);
    for (int i = 0; i < sections.size(); i++) {
      Section was = sections.get(i);
      Section now = next.sections.get(i);
      if (was.isGroup() && !heads.contains(was.head()) && twice.contains(now.head())) {
        String name = was.head().substring(Settings.GROUP.length() + 1);
        String text =
            "%s is written twice, and %s would be removed; did you mean %s?"
                .formatted(now.head(), was.head(), name);
        errors.add(error(now.at(), text));
      }
    }
  }

  private void lostFolders(Review next, List<Problem> errors) {
    for (GroupName name : new TreeSet<>(next.folders.keySet())) {
      Content before = folders.get(name);
      if ((before == Content.SOMETHING || before == Content.EMPTY)
          && next.folders.get(name) == Content.MISSING
          && !folderOf(name).equals(next.folderOf(name))) {
        String text =
            "the folder of group %s would be %s, which does not exist; it was %s"
                .formatted(name, next.folderOf(name), folderOf(name));
        errors.add(error(next.placeOf(name), text));
      } else if (before == Content.SOMETHING && isAbove(next.folderOf(name), folderOf(name))) {
        String text =
            ("the folder of group %s would be %s, which is only the start of its present path %s;"
                    + " if that is intended, restart koinode")
                .formatted(name, next.folderOf(name), folderOf(name));
        errors.add(error(next.placeOf(name), text));
      }
    }
  }

  /** A space or a comment sign cuts a path short, and what is left of it exists. */
  private static boolean isAbove(String folder, String other) {
    Path upper = Path.of(folder).normalize();
    Path lower = Path.of(other).normalize();
    return lower.startsWith(upper) && !lower.equals(upper);
  }

  private String folderOf(GroupName name) {
    GroupConfig group = groups.get(name);
    return group == null ? flatFolder : group.folder();
  }

  private Position placeOf(GroupName group) {
    return Stream.of(Settings.GROUP + " " + group, "service")
        .flatMap(head -> sections.stream().filter(section -> section.head().equals(head)))
        .findFirst()
        .orElse(sections.getFirst())
        .at();
  }

  private List<Section> sectionsIn(String file) {
    return sections.stream().filter(section -> section.at().file().equals(file)).toList();
  }

  private List<String> headsIn(String file) {
    return sectionsIn(file).stream().map(Section::head).toList();
  }

  private static Problem error(Position at, String text) {
    return new Problem(Severity.ERROR, at.file(), at.line(), at.column(), text);
  }
}
