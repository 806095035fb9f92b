/**
 * The daemon's inside: one thread, one event at a time, no waiting. Start at {@link
 * dev.koi.node.daemon.Daemon}. It wires the layers and routes events between them;
 * docs/internals/architecture.md describes those. Everything that decides is in core.
 */
@NullMarked
package dev.koi.node.daemon;

import org.jspecify.annotations.NullMarked;
