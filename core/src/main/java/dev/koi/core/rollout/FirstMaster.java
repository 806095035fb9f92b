package dev.koi.core.rollout;

import dev.koi.core.name.GroupName;
import dev.koi.core.name.NodeName;

/** The node that gets a group which has had no services. */
public record FirstMaster(GroupName group, NodeName node) {}
