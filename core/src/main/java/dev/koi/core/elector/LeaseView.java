package dev.koi.core.elector;

import dev.koi.core.agreed.Agreed;
import dev.koi.core.agreed.HighWater;
import dev.koi.core.heard.Heard;
import dev.koi.core.name.NodeId;
import dev.koi.core.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows at the moment at which it handles a lease message.
 *
 * @param elector whether this node is one
 * @param leader whom it follows, itself included
 * @param quorate whether it leads with a quorum, so that what it holds for agreed is current
 * @param situation null unless it leads
 * @param saved what its state file records; null if the file cannot be written
 */
public record LeaseView(
    boolean elector,
    @Nullable NodeId leader,
    boolean quorate,
    Agreed agreed,
    Heard heard,
    @Nullable Situation situation,
    @Nullable HighWater saved,
    Moment now) {}
