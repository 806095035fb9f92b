package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one single loss would do to the services: a row of {@code koi simulate --all}.
 *
 * @param lost the name of the node or zone, or the address of the gateway
 * @param kind {@value #NODE}, {@value #WITNESS}, {@value #ZONE} or {@value #GATEWAY}
 * @param service the worst of all groups: {@value #CONTINUES}, {@value #INTERRUPTED} until koi has
 *     acted, or {@value #STOPS} until the node returns or a person acts
 * @param stoppedGroups how many groups would stop
 * @param outageMillis the longest to expect of the groups that would be interrupted; null if none
 *     would be
 * @param outageIsMinimum whether such a group has no failover on record to measure
 * @param writesAtRisk of those acknowledged: {@value #NONE}, {@value #LIMITED} or {@value
 *     #UNLIMITED}
 * @param maxLag the highest limit of the groups that may lose writes up to one; null if there are
 *     none
 * @param why one sentence for each effect
 * @param otherData what koi does not replicate: {@value #NONE}, {@value #UNKNOWN} or {@value
 *     #AT_RISK}; null from an older leader
 */
@Json
public record LossView(
    String lost,
    String kind,
    String service,
    int stoppedGroups,
    @Nullable Long outageMillis,
    boolean outageIsMinimum,
    String writesAtRisk,
    @Nullable Long maxLag,
    List<String> why,
    @Nullable String otherData) {

  public static final String NODE = "node";
  public static final String WITNESS = "witness";
  public static final String ZONE = "zone";
  public static final String GATEWAY = "gateway";

  public static final String CONTINUES = "continues";
  public static final String INTERRUPTED = "interrupted";
  public static final String STOPS = "stops";

  public static final String NONE = "none";
  public static final String LIMITED = "limited";
  public static final String UNLIMITED = "unlimited";
  public static final String UNKNOWN = "unknown";
  public static final String AT_RISK = "at risk";

  public LossView {
    Checks.present(lost, "lost");
    Checks.present(kind, "kind");
    Checks.present(service, "service");
    Checks.present(writesAtRisk, "writesAtRisk");
    why = Checks.list(why, "why");
  }
}
