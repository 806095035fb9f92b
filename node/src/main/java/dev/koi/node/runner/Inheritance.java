package dev.koi.node.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.runner.RunnerState;
import dev.koi.core.runner.Script;
import dev.koi.core.runner.ServiceSpec;
import dev.koi.core.time.Moment;
import dev.koi.node.state.Before;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the run before left here, if it did not end in good order: its services are demoted and stopped before
 * anything else (SAFETY R7).
 */
final class Inheritance {

  private static final Duration WORD_PATIENCE = Duration.ofSeconds(1);

  private final Moment began;
  private final boolean unclean;
  private final Set<ServiceName> promoted;

  /** It is not all demoted yet. */
  private boolean dirty;

  /** Nor was it when maintenance was on, so that somebody may have promoted more of it. */
  private boolean worked;

  Inheritance(Before before, Moment began) {
    this.began = began;
    this.unclean = before.unclean();
    this.dirty = unclean;
    this.promoted = new TreeSet<>(before.traces().services());
  }

  boolean isUnclean() {
    return unclean;
  }

  /** Whether something may be promoted that nobody knows of: after maintenance, by hand (SAFETY M4). */
  boolean isSuspect() {
    return worked;
  }

  /**
   * After an unclean end what was left is demoted and stopped first, but not in maintenance, which may have
   * begun while this daemon was down. So it listens for a leader before, for a moment: nobody is promoted
   * elsewhere because of what is left here, whatever it costs.
   */
  boolean awaitsWord(boolean seenLeader, Moment now) {
    return unclean && !seenLeader && now.since(began).compareTo(WORD_PATIENCE) < 0;
  }

  /** When it stops to listen. */
  Moment patience() {
    return began.plus(WORD_PATIENCE);
  }

  /**
   * The services of a folder, and at first also those that were promoted and are not there any more. Nothing
   * here can demote these, so they stay in doubt as any that vanishes while it is promoted.
   */
  List<ServiceSpec> withMissing(List<ServiceSpec> found, String folder) {
    List<ServiceSpec> all = new ArrayList<>();
    for (ServiceSpec spec : found) {
      boolean bare =
          !spec.scripts().containsKey(Action.PROMOTE) && !spec.scripts().containsKey(Action.DEMOTE);
      all.add(promoted.remove(spec.name()) && bare ? withDemote(spec) : spec);
    }
    promoted.forEach(name -> all.add(missing(name, folder + "/" + name)));
    promoted.clear();
    return all;
  }

  /** It had something to confirm when it was promoted, and has lost those scripts or their mode since. */
  private static ServiceSpec withDemote(ServiceSpec spec) {
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    scripts.putAll(spec.scripts());
    scripts.put(Action.DEMOTE, Script.whatever(spec.folder() + "/demote"));
    return spec.single()
        ? new ServiceSpec(spec.name(), spec.priority(), false, spec.folder(), scripts, spec.disabled())
        : spec.withScripts(scripts);
  }

  private static ServiceSpec missing(ServiceName name, String folder) {
    Map<Action, Script> scripts = new EnumMap<>(Action.class);
    scripts.put(Action.DEMOTE, Script.whatever(folder + "/demote")); // it cannot begin, so confirms nothing
    return new ServiceSpec(name, null, false, "/", scripts, false);
  }

  /** Looks how far it is. */
  void look(RunnerState services, boolean maintained) {
    dirty = dirty && (services.cleaning() || !services.releasable());
    worked = dirty && (worked || maintained);
  }
}
