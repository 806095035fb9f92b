/**
 * Tells each node whether the services that its own start after are usable. Start at {@link
 * dev.koi.node.dependency.DependencyMonitor}; the runner decides what follows.
 */
@NullMarked
package dev.koi.node.dependency;

import org.jspecify.annotations.NullMarked;
