package dev.koi.cli.keepalived;

import dev.koi.cli.keepalived.Finding.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Accounts for the input: a statement about which nothing was said is listed as not translated. */
final class Findings {

  private final Set<Finding> findings = new LinkedHashSet<>();
  private final Set<Statement> handled = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<Finding> ofOtherHosts = new ArrayList<>();

  void add(Kind kind, Place place, String subject, String text) {
    findings.add(new Finding(kind, place, place.line(), subject, text));
  }

  /** Without the statements in its block. */
  void translated(Statement statement, String into) {
    handled.add(statement);
    add(Kind.TRANSLATED, statement.place(), statement.subject(), into);
  }

  /** Without the statements in its block. */
  void different(Statement statement, String how) {
    handled.add(statement);
    add(Kind.DIFFERENT, statement.place(), statement.subject(), how);
  }

  void notTranslated(Statement statement, String why) {
    whole(Kind.NOT_TRANSLATED, statement, why);
  }

  void notNeeded(Statement statement, String why) {
    whole(Kind.NOT_NEEDED, statement, why);
  }

  /** With the statements in its block. */
  void whole(Kind kind, Statement statement, String text) {
    handleAll(statement);
    findings.add(
        new Finding(kind, statement.place(), statement.lastLine(), statement.subject(), text));
    listIncluded(kind, statement, statement, text);
  }

  /** The lines of a block do not cover what it includes from other files. */
  private void listIncluded(Kind kind, Statement block, Statement parent, String text) {
    for (Statement child : parent.children()) {
      if (!child.place().file().equals(block.place().file())) {
        add(kind, child.place(), block.subject(), text);
      }
      listIncluded(kind, block, child, text);
    }
  }

  private void handleAll(Statement statement) {
    handled.add(statement);
    statement.children().forEach(this::handleAll);
  }

  boolean isHandled(Statement statement) {
    return handled.contains(statement);
  }

  /** A line that one node skips. It is listed only if no other node reads it. */
  void skippedFor(Place place, String condition) {
    String text = "its condition holds for none of the given nodes";
    ofOtherHosts.add(new Finding(Kind.NOT_TRANSLATED, place, place.line(), condition, text));
  }

  /** Lists what nothing was said about. */
  void sweep(List<Statement> statements) {
    for (Statement statement : statements) {
      if (handled.contains(statement)) {
        sweep(statement.children());
      } else {
        notTranslated(statement, "koi has no equivalent");
      }
    }
  }

  /** By file and line. */
  List<Finding> all() {
    Set<Place> listed = new HashSet<>();
    for (Finding finding : findings) {
      for (int line = finding.place().line(); line <= finding.lastLine(); line++) {
        listed.add(new Place(finding.place().file(), line));
      }
    }
    List<Finding> all = new ArrayList<>(findings);
    ofOtherHosts.stream().filter(each -> listed.add(each.place())).forEach(all::add);
    all.sort(
        Comparator.comparing((Finding each) -> each.place().file())
            .thenComparingInt(each -> each.place().line()));
    return List.copyOf(all);
  }
}
