package dev.koi.cli.change;

import dev.koi.cli.definition.Options;
import dev.koi.cli.definition.World;
import dev.koi.cli.render.Words;
import dev.koi.cli.request.Consent;
import dev.koi.cli.request.Refused;
import dev.koi.config.info.Entry;
import dev.koi.config.info.Mistake;
import dev.koi.config.info.Position;
import dev.koi.core.agreed.FeatureLevel;
import dev.koi.core.name.GroupName;
import dev.koi.core.problem.ProblemKind;
import dev.koi.core.rollout.DefinitionLog;
import dev.koi.core.rollout.DrillAdmission;
import dev.koi.core.rollout.NodePlan;
import dev.koi.core.rollout.Operation;
import dev.koi.core.rollout.Procedure;
import dev.koi.core.rollout.ReplicaOperations;
import dev.koi.core.rollout.Revision;
import dev.koi.core.rollout.Rollout;
import dev.koi.core.rollout.RolloutOptions;
import dev.koi.core.rollout.Upgrade;
import dev.koi.core.rollout.UpgradeAdmission;
import dev.koi.core.service.ServicePlace;
import dev.koi.services.definition.ClientPasswords;
import dev.koi.services.definition.DatabaseState;
import dev.koi.services.definition.Definition;
import dev.koi.services.definition.DefinitionCipher;
import dev.koi.services.definition.DefinitionDiff;
import dev.koi.services.definition.DefinitionEdits;
import dev.koi.services.definition.DefinitionParser;
import dev.koi.services.definition.NewPrograms;
import dev.koi.services.definition.PinnedValues;
import dev.koi.services.template.TemplateCheck;
import dev.koi.services.template.TemplateException;
import dev.koi.wire.api.Bundle;
import dev.koi.wire.api.ChangeAnswer;
import dev.koi.wire.api.ChangeRequest;
import dev.koi.wire.api.ExitCode;
import dev.koi.wire.api.Refusal;
import dev.koi.wire.api.Response;
import dev.koi.wire.api.StatusView;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One change of the cluster: compared, checked by the nodes, agreed to, and then followed. */
public final class DefinitionChange {
  /** The part of a command that may be refused. It returns the exit code. */
  @FunctionalInterface
  public interface Work {
    int run(DefinitionChange change) throws Refused;
  }

  private static final String LOSES_DEFAULTS =
      "the definition loses the line `defaults 2`, and the protections that it turns on";

  private final Options options;
  private final World world;
  private final DefinitionClient client;
  private final ChangeReport report;
  private final long id = newId();

  /**
   * What a user on a terminal is asked although the change stops and weakens nothing; null if
   * nothing.
   */
  private @Nullable String question;

  /** Whether a script, too, must answer the {@link #question}, with {@code --yes}. */
  private boolean asksScripts;

  /** The protections that the change gives up, and that no node can tell of. */
  private List<String> weakenings = List.of();

  private @Nullable String keepsLocal;
  private long readyMillis = RolloutOptions.DEFAULT.readyMillis();

  private DefinitionChange(String command, Options options, World world) {
    this.options = options;
    this.world = world;
    this.client = new DefinitionClient(world, options);
    this.report = new ChangeReport(command, options, world);
  }

  public static int run(String command, Options options, World world, Work work) {
    DefinitionChange change = new DefinitionChange(command, options, world);
    try {
      return work.run(change);
    } catch (Refused e) {
      return change.report.refused(e);
    } catch (IllegalArgumentException e) {
      return change.report.refused(Refused.because(String.valueOf(e.getMessage())));
    }
  }

  /** {@code koi apply}. */
  public int apply(DefinitionParser.Result file) throws Refused {
    if (!file.mistakes().isEmpty()) {
      return report.refused(file.mistakes().stream().map(Mistake::toString).toList());
    }
    file.warnings().forEach(report::warn);
    DefinitionLog log = log();
    Definition resolved = new SecretReferences(client, log).resolve(file.definition());
    Definition wanted = withDatabaseState(resolved, log, file.authority() != null);
    List<Entry> unknown = DefinitionCipher.unresolved(wanted);
    if (!unknown.isEmpty()) {
      return report.refused(
          unknown.stream().map(e -> e.valueAt() + ": " + unknownSecret(e)).toList());
    }
    wanted = withPins(wanted, log);
    Long exported = file.revision();
    if (exported != null
        && exported != log.current()
        && !client
            .seal(wanted, log.currentRevision())
            .id()
            .equals(log.currentRevision().bundle())) {
      report.difference(difference(current(log), wanted).lines());
      throw Refused.because(
          ("the file was made from revision %d, and the cluster has revision %d. If the difference"
               + " above is what you want, write `revision %2$d` in the file, or remove that line")
              .formatted(exported, log.current()));
    }
    if (exported == null) {
      askIfOutdated(log, wanted);
    }
    takeAuthority(file);
    int code = propose(log, wanted, -1, "");
    if (code == ExitCode.DONE && log.current() == 0 && intent() == ChangeRequest.Intent.COMMIT) {
      report.say("`koi doctor` lists what production still lacks.");
    }
    return code;
  }

  private Definition withDatabaseState(Definition wanted, DefinitionLog log, boolean exported)
      throws Refused {
    if (!DatabaseState.concerns(wanted)) {
      return DatabaseState.completed(wanted);
    }
    Definition current = readable(log);
    Definition next = DatabaseState.carriedOver(wanted, current, exported);
    for (String renaming :
        current == null ? List.<String>of() : DatabaseState.renamings(current, next)) {
      report.warn(NodePlan.CAUTION + renaming);
      question = "go on, although " + renaming;
    }
    for (String place : DatabaseState.awaitingRestore(next)) {
      report.note(
          ServicePlace.parse(place).words()
              + " waits for `koi replica restore`, and so do the services that need it. `koi"
              + " database begin` uses it as it is");
    }
    return next;
  }

  /** The current definition; null if it is damaged, since an apply must be able to replace it. */
  private @Nullable Definition readable(DefinitionLog log) throws Refused {
    try {
      return client.cipher().open(client.bundle(log.currentRevision()));
    } catch (IOException e) {
      report.warn(e.getMessage() + "; an owner whose password this file lacks gets a new one");
      return null;
    }
  }

  /** A file without the line {@code revision} may lack what a colleague has just applied. */
  private void askIfOutdated(DefinitionLog log, Definition wanted) throws Refused {
    Revision previous = log.previous();
    Revision current = log.currentRevision();
    try {
      if (previous != null
          && DefinitionDiff.undoesBesideOtherChanges(
              client.hidden(previous), client.hidden(current), client.cipher().hide(wanted))) {
        String by = current.by() == null ? "" : ", by " + current.by();
        String what = "revision %d (%s%s)".formatted(current.number(), current.summary(), by);
        report.warn("this file also undoes " + what + "; `koi export` prints a file that has it");
        question = "undo " + what;
      }
    } catch (IOException e) {
      report.warn(e.getMessage() + "; the file is not compared with the revision before");
    }
  }

  /**
   * {@code koi apply} of an encrypted export. It is meant for a cluster without a definition, and
   * may be long out of date for any other, so there it needs consent.
   */
  public int applyExport(DefinitionParser.Result file) throws Refused {
    if (!file.mistakes().isEmpty()) {
      return apply(file);
    }
    ClientPasswords passwords = new ClientPasswords(client.cipher());
    DefinitionLog log = log();
    Definition wanted = withDatabaseState(passwords.removeOwnFrom(file.definition()), log, true);
    Revision current = log.currentRevision();
    if (!client.seal(wanted, current).id().equals(current.bundle())) {
      if (current.pieces() > 0) {
        question = "replace revision " + log.current() + " by the export";
        asksScripts = true;
      }
      for (String password : passwords.statedIn(wanted)) {
        report.warn(
            password
                + " is a secret of the definition, and a file without it would give clients"
                + " another password: from now on, edit what `koi export` prints");
      }
    }
    file.warnings().forEach(report::warn);
    takeAuthority(file);
    return propose(log, wanted, -1, "");
  }

  /** Before the roll-out, whose first service would make the cluster create another one. */
  private void takeAuthority(DefinitionParser.Result file) throws Refused {
    if (file.authority() != null) {
      new AuthorityExport(client)
          .apply(file.authority(), options.has(RolloutFlags.DRY_RUN), report::warn);
    }
  }

  private static String unknownSecret(Entry entry) {
    return entry.key()
        + " refers to a secret that this cluster does not have; write its value, or apply a file"
        + " of `koi export --encrypted`";
  }

  /** The {@code --cluster} forms. */
  public int edit(UnaryOperator<Definition> edit) throws Refused {
    DefinitionLog log = log();
    Definition edited =
        new SecretReferences(client, log).resolve(edit.apply(client.open(log.currentRevision())));
    List<Entry> unknown = DefinitionCipher.unresolved(edited);
    if (!unknown.isEmpty()) {
      return report.refused(unknown.stream().map(DefinitionChange::unknownSecret).toList());
    }
    if (!edited.isEmpty()) {
      List<Mistake> mistakes = DefinitionParser.parse("", edited.text()).mistakes();
      if (!mistakes.isEmpty()) {
        return report.refused(mistakes.stream().map(Mistake::text).toList());
      }
    }
    // The stored values have their pins, so one without is new, and means what it does now.
    return propose(log, withPins(DatabaseState.completed(edited), Definition.EMPTY), -1, "");
  }

  /** {@code koi database begin}. */
  public int beginDatabase(@Nullable String name) throws Refused {
    ServicePlace database = DatabaseState.named(client.open(log().currentRevision()), name);
    if (client.isUsable(database)) {
      String text = "Nothing to do: " + database.words() + " is in use, and waits for no restore.";
      return report.end(ExitCode.DONE, "unchanged", false, text, List.of());
    }
    return edit(now -> DatabaseState.begun(now, database));
  }

  private Definition withPins(Definition wanted, DefinitionLog log) throws Refused {
    if (!PinnedValues.lacksPin(wanted)) {
      return wanted;
    }
    Definition current;
    try {
      current = client.hidden(log.currentRevision());
    } catch (IOException e) {
      report.warn(e.getMessage() + "; each tag gets the digest that it has now");
      current = Definition.EMPTY;
    }
    return withPins(wanted, current);
  }

  private static Definition withPins(Definition wanted, Definition current) throws Refused {
    try {
      return PinnedValues.addTo(wanted, current, TemplateCheck::pin);
    } catch (TemplateException | IOException e) {
      throw Refused.because(String.valueOf(e.getMessage()));
    }
  }

  /** {@code koi config rollback}; without a number, to the previous revision. */
  public int rollback(@Nullable Long number) throws Refused {
    DefinitionLog log = log();
    Rollout running = log.isRollingOut() ? log.rollout() : null;
    if (running != null && (number == null || number == running.former())) {
      if (number == null) {
        confirm("stop " + running.words() + "?");
      }
      return stop(running);
    }
    Revision revision = number == null ? log.previous() : log.revision(number);
    if (revision == null) {
      throw Refused.because(
          (number == null ? "there is no earlier revision" : "there is no revision " + number)
              + "; `koi config history` lists those that are kept");
    }
    if (number == null) {
      String what = "revision %d (%s)".formatted(log.current(), log.currentRevision().summary());
      question = "undo " + what + ", and return to revision " + revision.number();
      if (!isAsking() && !options.yes) {
        report.warn(
            "no roll-out is running, so this undoes "
                + what
                + "; `koi cancel` only stops what runs");
      }
    }
    Definition former = client.open(revision);
    // A replaced password must not return, nor must a restored database wait again.
    Definition wanted =
        DatabaseState.concerns(former) ? DatabaseState.keptFor(former, readable(log)) : former;
    return propose(log, wanted, revision.origin(), "rollback to " + revision.number() + ": ");
  }

  private static boolean isAboutRound(StatusView.Problem problem) {
    return problem.is(ProblemKind.PATCH_RUNNING)
        || problem.is(ProblemKind.PATCH_FAILED)
        || problem.is(ProblemKind.PATCH_SKIPPED);
  }

  /** {@code koi cancel}. It uses the request that a leader of any release knows. */
  public int cancel() throws Refused {
    Rollout latest = log().rollout();
    // A roll-out that still runs stops the moves when it is stopped.
    List<String> moves =
        latest != null && latest.phase() == Rollout.Phase.RUNNING ? null : client.history().moves();
    if (moves != null) {
      return options.has(RolloutFlags.DRY_RUN)
          ? report.end(
              ExitCode.DONE,
              "planned",
              true,
              "It would stop " + String.join(", and ", moves) + ".",
              List.of())
          : report.end(ExitCode.DONE, Rollout.Phase.DONE.word(), true, client.cancel(), List.of());
    }
    if (latest == null || !latest.isUnderWay()) {
      // A drain or a failback is no operation, and its problem says what ends it.
      List<StatusView.Problem> problems = client.status().problems();
      if (problems.stream().anyMatch(DefinitionChange::isAboutRound)) {
        return options.has(RolloutFlags.DRY_RUN)
            ? report.end(
                ExitCode.DONE, "planned", true, "It would end the round of patching.", List.of())
            : report.end(
                ExitCode.DONE, Rollout.Phase.DONE.word(), true, client.cancel(), List.of());
      }
      problems.stream()
          .filter(each -> each.is(ProblemKind.MOVE_WAITING) || each.is(ProblemKind.PROMOTION_SLOW))
          .forEach(each -> report.warn(each.text() + " (next: " + each.next() + ")"));
      return report.end(
          ExitCode.DONE,
          "unchanged",
          false,
          "Nothing to cancel: no roll-out or operation is running.",
          List.of());
    }
    Operation operation = latest.operation();
    Operation.Restore restore = operation == null ? null : operation.restore();
    if (restore != null && restore.stage() != Operation.Stage.PREPARE) {
      confirm("stop " + latest.words() + ", although that can leave the group without a master?");
    }
    return stop(latest);
  }

  private boolean isAsking() {
    return intent() == ChangeRequest.Intent.COMMIT && hasPerson();
  }

  private boolean hasPerson() {
    return !options.yes && world.in().terminal().getAsBoolean();
  }

  private RolloutOptions rolloutOptions() {
    return RolloutFlags.of(options, readyMillis).keepingLocal(keepsLocal).withPerson(hasPerson());
  }

  /** Asks only on a terminal. */
  private void confirm(String text) throws Refused {
    if (isAsking()) {
      requireConsent(text);
    }
  }

  private void requireConsent(String text) throws Refused {
    Response refusal = Consent.refusal(Words.oneLine(text), options, world);
    if (refusal != null) {
      throw new Refused(refusal);
    }
  }

  /** {@code koi restart}, {@code koi reload} and most of {@code koi replica}. */
  public int operate(Operation operation) throws Refused {
    Operation.Restore restore = operation.restore();
    if (operation.drill() != null) {
      requireDrills();
    }
    // An older leader would ignore the timeline, and restore another one.
    if (restore != null
        && restore.timeline() != null
        && client.featureLevel() < FeatureLevel.RESTORE_TIMELINE) {
      throw Refused.because(ReplicaOperations.TIMELINE_NEEDS_UPGRADE);
    }
    if (restore != null
        && restore.namesMoreThanATime()
        && client.featureLevel() < FeatureLevel.RESTORE_TARGETS) {
      throw Refused.because(ReplicaOperations.TARGET_NEEDS_UPGRADE);
    }
    if (operation.asksForFullBackup() && client.featureLevel() < FeatureLevel.FULL_BACKUP) {
      throw Refused.because(ReplicaOperations.FULL_NEEDS_UPGRADE);
    }
    ChangeRequest request =
        new ChangeRequest(
            intent(), id, 0, -1, "", 0, 0, null, "", operation, rolloutOptions(), consent());
    return send(request, Bundle.EMPTY, Definition.EMPTY);
  }

  /** {@code koi replica upgrade}. The nodes first say which way their service takes. */
  public int upgrade(@Nullable GroupName group, Upgrade asked) throws Refused {
    if (client.featureLevel() < FeatureLevel.REPLICA_UPGRADE) {
      throw Refused.because(UpgradeAdmission.NEEDS_LEVEL);
    }
    ChangeRequest describing =
        new ChangeRequest(
            ChangeRequest.Intent.PREVIEW,
            newId(),
            0,
            -1,
            "",
            0,
            0,
            null,
            "",
            Operation.ofUpgrade(group, null, asked),
            rolloutOptions(),
            "");
    ChangeAnswer answer = check(describing, Bundle.EMPTY, Definition.EMPTY);
    if (answer.state() == ChangeAnswer.State.REFUSED || answer.upgrade() == null) {
      return report.refused(
          answer.errors().stream().map(note -> text(note, Definition.EMPTY)).toList());
    }
    UpgradeOffers offers = new UpgradeOffers(answer.upgrade(), asked.to());
    report.revision(answer.revision());
    if (offers.areDone()) {
      String text = "Nothing to do: the nodes have version " + asked.to() + ".";
      return report.end(ExitCode.DONE, "unchanged", false, text, List.of());
    }
    Upgrade upgrade = asked.by(offers.way());
    report.say(offers.words());
    question = "upgrade to version " + asked.to();
    asksScripts = intent() == ChangeRequest.Intent.COMMIT;
    Operation operation = Operation.ofUpgrade(offers.offers().getFirst().group(), null, upgrade);
    if (Procedure.of(operation).installsRevision()) {
      report.say(
          "The check rehearses the upgrade, which can take minutes. The master keeps serving.");
      DefinitionLog log = log();
      Definition converted = offers.applyTo(client.open(log.currentRevision()));
      return propose(log, converted, -1, "upgrade to " + asked.to() + ": ", operation);
    }
    return operate(operation);
  }

  private static long newId() {
    return ThreadLocalRandom.current().nextLong(1, 1L << 53); // exact in JavaScript
  }

  /** Takes a service out of the definition, and leaves it running as a local one. */
  public int release(String group, String service) throws Refused {
    keepsLocal = group + "/" + service;
    return edit(now -> new DefinitionEdits(now, group, service).remove());
  }

  /** Sets the default of {@code --ready}. */
  public void waitForNodes(Duration time) {
    readyMillis = time.toMillis();
  }

  public void warn(String warning) {
    report.warn(warning);
  }

  private DefinitionLog log() throws Refused {
    DefinitionLog log = client.log();
    report.revision(log.current());
    return log;
  }

  private int stop(Rollout running) throws Refused {
    if (options.has(RolloutFlags.DRY_RUN)) {
      return report.end(
          ExitCode.DONE, "planned", true, "It would stop " + running.words() + ".", List.of());
    }
    ChangeRequest request =
        new ChangeRequest(
            ChangeRequest.Intent.CANCEL,
            running.id(),
            0,
            -1,
            "",
            0,
            0,
            null,
            "",
            null,
            RolloutOptions.DEFAULT,
            "");
    client.change(request, Bundle.EMPTY, _ -> {});
    return new RolloutFollower(client, report, options).follow(running.id(), true);
  }

  private Definition current(DefinitionLog log) throws Refused {
    try {
      return client.hidden(log.currentRevision());
    } catch (IOException e) {
      report.warn(e.getMessage() + "; all of the new one is shown as added");
      return Definition.EMPTY;
    }
  }

  private DefinitionDiff difference(Definition current, Definition wanted) throws Refused {
    return DefinitionDiff.between(current, client.cipher().hide(wanted));
  }

  /** Announces the watch of the new images and units; null if there is none. */
  private RolloutOptions.@Nullable Watch watch(Definition current, Definition wanted)
      throws Refused {
    SortedSet<GroupName> groups = NewPrograms.groups(wanted, current);
    long millis = RolloutFlags.watchMillis(options);
    if (groups.isEmpty() || millis == 0 || client.featureLevel() < FeatureLevel.WATCHED_ROLLOUTS) {
      return null;
    }
    report.say(
        "The new version of %s is watched on its master for %d s (--settle)."
            .formatted(
                String.join(", ", groups.stream().map(GroupName::text).toList()),
                Math.ceilDiv(millis, 1000)));
    return new RolloutOptions.Watch(List.copyOf(groups), millis);
  }

  private int propose(DefinitionLog log, Definition wanted, long origin, String prefix)
      throws Refused {
    return propose(log, wanted, origin, prefix, null);
  }

  /** With {@code conversion}, that operation rolls the revision out. */
  private int propose(
      DefinitionLog log,
      Definition wanted,
      long origin,
      String prefix,
      @Nullable Operation conversion)
      throws Refused {
    requireLevelOfKeys(wanted);
    Bundle bundle = client.seal(wanted, log.currentRevision());
    Rollout running = log.isRollingOut() ? log.rollout() : null;
    boolean same = bundle.id().equals(log.currentRevision().bundle());
    if (same
        && running != null
        && running.operation() == null
        && running.phase() == Rollout.Phase.RUNNING
        && intent() == ChangeRequest.Intent.COMMIT) {
      report.say("Revision " + log.current() + " is this definition, and is being rolled out.");
      return new RolloutFollower(client, report, options).follow(running.id(), false);
    }
    Definition current = same ? wanted : current(log);
    DefinitionDiff difference =
        same ? new DefinitionDiff(List.of(), "") : difference(current, wanted);
    report.difference(difference.lines());
    String summary =
        prefix
            + (difference.summary().isEmpty() ? "the same definition again" : difference.summary());
    ChangeRequest request =
        new ChangeRequest(
            intent(),
            id,
            log.current(),
            origin,
            bundle.id(),
            bundle.pieces().size(),
            0,
            null,
            summary,
            conversion,
            // The program of a rollback has run before.
            rolloutOptions().watching(origin < 0 ? watch(current, wanted) : null),
            consent());
    if (current.hasNewDefaults() && !wanted.hasNewDefaults()) {
      weakenings = List.of(LOSES_DEFAULTS);
      report.warn(NodePlan.CAUTION + LOSES_DEFAULTS);
    }
    // A rollback returns to what has run, and is needed when time is short.
    boolean isEdit = origin < 0 && conversion == null && keepsLocal == null;
    if (isEdit
        && current.hasNewDefaults()
        && !hasPerson()
        && !options.has(RolloutFlags.LESS_SAFE)) {
      ChangeAnswer preview = check(request.asPreview(), bundle, wanted);
      if (preview.state() != ChangeAnswer.State.PLANNED) {
        return conclude(request, preview, bundle, wanted);
      }
      refuseWeakenings(preview);
    }
    return send(request, bundle, wanted);
  }

  /** An outdated file must not take a protection away while nobody reads the warning. */
  private void refuseWeakenings(ChangeAnswer preview) throws Refused {
    List<String> lost = new ArrayList<>(weakenings);
    lost.addAll(preview.weakenings());
    if (lost.isEmpty()) {
      return;
    }
    String needs = "needs " + RolloutFlags.LESS_SAFE.name() + ", or an answer on a terminal";
    if (intent() == ChangeRequest.Intent.PREVIEW) {
      report.warn("this change " + needs);
    } else {
      throw new Refused(
          Response.refused(
              Refusal.MALFORMED,
              "%s, because %s. Nothing is changed.".formatted(needs, String.join("; ", lost))));
    }
  }

  private void requireLevelOfKeys(Definition wanted) throws Refused {
    Definition.Feature newest = wanted.newestFeature().orElse(null);
    if (newest != null && client.featureLevel() < newest.level()) {
      throw Refused.because(
          "%s needs feature level %d: upgrade every node, then run `koi upgrade finalize`"
              .formatted(newest.name(), newest.level()));
    }
  }

  private void requireDrills() throws Refused {
    if (client.featureLevel() < FeatureLevel.DRILLS) {
      throw Refused.because(DrillAdmission.NEEDS_UPGRADE);
    }
  }

  private ChangeRequest.Intent intent() {
    return options.has(RolloutFlags.DRY_RUN)
        ? ChangeRequest.Intent.PREVIEW
        : ChangeRequest.Intent.COMMIT;
  }

  private String consent() {
    return options.yes ? ChangeRequest.ANY : "";
  }

  private int send(ChangeRequest request, Bundle bundle, Definition wanted) throws Refused {
    // The leader would begin at once if nothing stops.
    boolean asks = isAsking() || (asksScripts && !options.yes);
    return conclude(
        request, check(asks ? request.asPreview() : request, bundle, wanted), bundle, wanted);
  }

  private int conclude(ChangeRequest request, ChangeAnswer first, Bundle bundle, Definition wanted)
      throws Refused {
    ChangeAnswer answer = first;
    // What would stop may change while the user reads the question.
    while (answer.state() == ChangeAnswer.State.PLANNED
        && request.intent() == ChangeRequest.Intent.COMMIT) {
      List<String> doubts = new ArrayList<>(answer.interruptions());
      doubts.addAll(weakenings);
      doubts.addAll(answer.cautions());
      if (question != null || !doubts.isEmpty()) {
        requireConsent(
            Objects.requireNonNullElse(question, "go on")
                + (doubts.isEmpty() ? "" : ", although " + String.join("; ", doubts))
                + "?");
      }
      answer = check(request.withConsent(answer.digest()), bundle, wanted);
    }
    if (answer.state() == ChangeAnswer.State.REFUSED) {
      return report.refused(answer.errors().stream().map(note -> text(note, wanted)).toList());
    }
    report.revision(answer.revision());
    if (answer.state() == ChangeAnswer.State.UNCHANGED) {
      return report.end(
          ExitCode.DONE,
          "unchanged",
          false,
          request.operation() == null
              ? "Nothing to do: the nodes have revision " + answer.revision() + "."
              : "Nothing to do.",
          List.of());
    }
    if (answer.state() == ChangeAnswer.State.PLANNED) {
      String what =
          request.operation() == null ? "It would be revision " + answer.revision() + ". " : "";
      return report.end(ExitCode.DONE, "planned", true, what + "Nothing is changed.", List.of());
    }
    Operation operation = request.operation();
    if (operation != null
        && (operation.restore() != null
            || operation.drill() != null
            || operation.upgrade() != null)) {
      report.say("Ctrl-C does not stop the " + operation.verb().word() + "; `koi cancel` does.");
    }
    return new RolloutFollower(client, report, options).follow(id, false);
  }

  private ChangeAnswer check(ChangeRequest request, Bundle bundle, Definition wanted)
      throws Refused {
    ChangeAnswer answer;
    String interrupted =
        request.intent() == ChangeRequest.Intent.PREVIEW
            ? "Nothing is changed."
            : "The change may begin without this command; `koi config history` shows it, and `koi"
                + " cancel` stops it.";
    try (var _ = report.onInterrupt(interrupted)) {
      answer = client.change(request, bundle, report::checking);
    } catch (Refused e) {
      boolean unsure =
          e.refusal().code() == ExitCode.NOBODY && request.intent() == ChangeRequest.Intent.COMMIT;
      throw unsure
          ? new Refused(
              e.refusal(), e.text() + "\n`koi config history` shows whether the change was made.")
          : e;
    }
    for (ChangeAnswer.Note note : answer.warnings()) {
      if (note.text().startsWith(NodePlan.NOTE)) {
        String plain = note.text().substring(NodePlan.NOTE.length());
        report.note(text(new ChangeAnswer.Note(note.nodes(), note.place(), plain), wanted));
      } else {
        report.warn(text(note, wanted));
      }
    }
    if (!answer.nodes().isEmpty()) {
      wanted.namedNodes().entrySet().stream()
          .filter(node -> !answer.nodes().contains(node.getKey()))
          .forEach(node ->
              report.warn(
                  place(node.getValue())
                      + "the cluster has no node "
                      + node.getKey()
                      + ", so its values are not used"));
    }
    Upgrade upgrade = request.operation() == null ? null : request.operation().upgrade();
    if (upgrade != null && answer.upgrade() != null) {
      report.upgrade(new UpgradeOffers(answer.upgrade(), upgrade.to()).view());
    }
    if (answer.state() != ChangeAnswer.State.REFUSED) {
      report.plan(answer);
    }
    return answer;
  }

  private static String text(ChangeAnswer.Note note, Definition wanted) {
    List<String> about = new ArrayList<>();
    if (!note.place().isEmpty()) {
      about.add("service " + note.place().replaceFirst("^default/", ""));
    }
    if (!note.nodes().isEmpty()) {
      about.add("on " + String.join(", ", note.nodes()));
    }
    return place(wanted.places().get(note.place()))
        + (about.isEmpty() ? "" : String.join(" ", about) + ": ")
        + note.text();
  }

  /** Empty for what is in no file of the user's. */
  private static String place(@Nullable Position at) {
    return at == null || at.file().isEmpty() ? "" : at + ": ";
  }
}
