package dev.koi.node.admin;

import dev.koi.core.time.Moment;
import dev.koi.node.base.Component;
import dev.koi.node.port.Event;
import dev.koi.node.status.HealthMonitor;
import dev.koi.wire.api.Command;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The registered components of a daemon. Each call goes to all of them, in their order. */
public final class Components {

  private final HealthMonitor health;
  private final List<Component> all = new ArrayList<>();
  private final Map<Command, RequestHandler> handlers = new EnumMap<>(Command.class);

  public Components(HealthMonitor health) {
    this.health = health;
  }

  /** A {@link RequestHandler} also gets the requests of its commands. */
  public void register(Component component) {
    all.add(component);
    health.monitor(_ -> component.findings());
    if (component instanceof RequestHandler handler) {
      handler.commands().forEach(command -> handlers.put(command, handler));
    }
  }

  @Nullable RequestHandler handlerOf(Command command) {
    return handlers.get(command);
  }

  /** Returns whether a component passes the scan to the runner itself. */
  public boolean scanned(Event.Look scan, Moment now) {
    boolean taken = false;
    for (Component component : all) {
      taken |= component.scanned(scan, now);
    }
    return taken;
  }

  public void beforeRunner(Moment now) {
    all.forEach(component -> component.beforeRunner(now));
  }

  public void step(Moment now) {
    all.forEach(component -> component.step(now));
  }

  public Moment nextWake(Moment now, Moment atLatest) {
    Moment next = atLatest;
    for (Component component : all) {
      next = component.nextWake(now, next);
    }
    return next;
  }

  public boolean any(Predicate<Component> condition) {
    return all.stream().anyMatch(condition);
  }

  void close() {
    all.forEach(Component::close);
  }
}
