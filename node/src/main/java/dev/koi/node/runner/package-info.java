/**
 * Runs the services of each group on this node, under its lease. Start at {@link
 * dev.koi.node.runner.GroupSupervisor}, which has one {@code GroupWorker} for each group.
 */
@NullMarked
package dev.koi.node.runner;

import org.jspecify.annotations.NullMarked;
