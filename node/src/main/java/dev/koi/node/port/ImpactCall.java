package dev.koi.node.port;

import dev.koi.core.drill.ProbeCall;
import dev.koi.core.guard.Leftover;
import dev.koi.core.impact.ImpactQuestion;
import java.util.List;

/**
 * A question for this node's services.
 *
 * @param onMaster whether the group is promoted here
 * @param declared the leftovers that koi.conf gives the group
 */
public record ImpactCall(
    ImpactQuestion question,
    List<ProbeCall.Service> services,
    boolean onMaster,
    List<Leftover> declared) {}
