/** The log and the history of events. */
@NullMarked
package dev.koi.node.events;

import org.jspecify.annotations.NullMarked;
