package dev.koi.core.runner;

import dev.koi.core.message.Action;
import dev.koi.core.name.ServiceName;
import dev.koi.core.service.ServiceOptions;
import dev.koi.core.service.ServiceType;
import dev.koi.core.service.VipAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * One service that has not failed and is not being started, stopped, promoted or demoted.
 *
 * @param settings see {@link #settingsOf}
 * @param promotedWith the scripts that were there at promote, and must be demoted (SAFETY R5)
 * @param promoteSessions no process of these may live when a demotion is confirmed
 * @param sessions those of its other scripts
 * @param freezable whether its latest status has found the server in the group's trees (SAFETY S1)
 */
public record ServiceSnapshot(
    ServiceName name,
    String settings,
    State state,
    Map<Action, Script> promotedWith,
    List<Session> promoteSessions,
    List<Session> sessions,
    boolean freezable) {

  public ServiceSnapshot {
    EnumMap<Action, Script> sorted = new EnumMap<>(Action.class);
    sorted.putAll(promotedWith);
    promotedWith = Collections.unmodifiableMap(sorted);
    promoteSessions = List.copyOf(promoteSessions);
    sessions = List.copyOf(sessions);
  }

  /** Where a service is. */
  public enum State {
    STOPPED,
    /** It runs and can be promoted. */
    READY,
    /** It runs, and its status says 93. */
    NOT_READY,
    PROMOTED,
  }

  /** Whether a demote with this description would act on the instance that runs. */
  public boolean isDescribedBy(ServiceSpec spec) {
    return spec.name().equals(name)
        && spec.setup().fitness() == ServiceSetup.Fitness.FIT
        && settingsOf(spec).equals(settings);
  }

  /**
   * A digest of the settings that say which instance the actions control. It is part of the format:
   * the next release must compute the same.
   */
  public static String settingsOf(ServiceSpec spec) {
    ServiceOptions options = spec.options();
    List<String> words = new ArrayList<>(List.of(options.type().word()));
    switch (options.type()) {
      case ServiceType.Scripts _ -> {}
      case ServiceType.Vip vip when vip.isOnePlainAddress() -> {
        VipAddress only = vip.addresses().getFirst();
        words.addAll(List.of(only.cidr(), Objects.toString(only.device(), "")));
      }
      case ServiceType.Vip vip -> words.addAll(vip.lines());
      case ServiceType.Link link -> words.addAll(link.lines());
      case ServiceType.Run run -> words.addAll(run.command());
      case ServiceType.Systemd systemd -> words.add(systemd.unit());
      case ServiceType.Ocf ocf -> {
        words.addAll(List.of(ocf.provider(), ocf.agent()));
        new TreeMap<>(ocf.params()).forEach((name, value) -> words.add(name + "=" + value));
      }
    }
    words.add("user " + Objects.toString(options.user(), ""));
    options.environment().forEach((name, value) -> words.add(name + "=" + value));
    TypeAdapter adapter = spec.setup().adapter();
    if (adapter != null) {
      words.addAll(
          List.of(adapter.role().word(), Boolean.toString(adapter.promotable()), adapter.target()));
    }
    try {
      byte[] text = String.join("\0", words).getBytes(StandardCharsets.UTF_8);
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
