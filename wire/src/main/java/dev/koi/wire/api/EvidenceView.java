package dev.koi.wire.api;

import io.avaje.jsonb.Json;
import org.jspecify.annotations.Nullable;

/**
 * One of the proofs behind the verdict OK.
 *
 * @param kind client, pooler, owner, successor, standby, firewall, guards, start or checks
 * @param node that has made it; null if no node can
 * @param group null for a proof about the whole node
 * @param state proven, missing, old, failed or unprovable
 * @param ageMillis since it last passed; null if it has not for the present master
 * @param claim what it proves, for people
 * @param why it is not proven, for people; null if it is
 */
@Json
public record EvidenceView(
    String kind,
    @Nullable String node,
    @Nullable String group,
    String state,
    @Nullable Long ageMillis,
    String claim,
    @Nullable String why) {

  public static final String PROVEN = "proven";
  public static final String UNPROVABLE = "unprovable";

  public EvidenceView {
    Checks.present(kind, "evidence.kind");
    Checks.present(state, "evidence.state");
    Checks.present(claim, "evidence.claim");
  }
}
