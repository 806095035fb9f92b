/**
 * The longest delays that a node has seen, and which timing profile would have outlasted them. No
 * decision of the daemon depends on them. Start at {@link dev.koi.core.delay.DelayHistory}.
 */
@NullMarked
package dev.koi.core.delay;

import org.jspecify.annotations.NullMarked;
