package dev.koi.node.start;

import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;
import dev.koi.core.runner.Ending;
import dev.koi.node.port.Event;
import dev.koi.node.port.Folders;
import dev.koi.node.port.Scripts;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The ports through which a daemon starts programs, for an elector of a witness: they start none.
 */
final class NoPrograms implements Scripts, Folders {

  private static final String REFUSAL = "a witness runs no programs";

  private final Consumer<Event> inbox;

  NoPrograms(Consumer<Event> inbox) {
    this.inbox = inbox;
  }

  @Override
  public void launch(Launch launch) {
    Ending ending = new Ending.NotBegun(REFUSAL);
    inbox.accept(new Event.Ended(launch.id(), new Ending.Report(ending, List.of())));
  }

  @Override
  public void terminate(long id) {}

  @Override
  public void kill(Set<Long> ids) {}

  @Override
  public void survey(Set<Long> ids, long ticket) {
    inbox.accept(new Event.Surveyed(ticket, Set.of()));
  }

  @Override
  public void left(GroupName group, Epoch epoch, boolean kill, long ticket) {
    inbox.accept(new Event.Left(ticket, false));
  }

  @Override
  public void watch(GroupName group, Source source) {
    inbox.accept(new Event.Unread(group, REFUSAL, false));
  }

  /** As on any node that does not have the package: the others declare it. */
  @Override
  public void readPackage(long ticket, GroupName group, String folder, Set<NodeName> nodes) {
    inbox.accept(new Event.PackageRead(ticket, group, null, REFUSAL, true));
  }

  @Override
  public void unwatch(GroupName group) {}
}
