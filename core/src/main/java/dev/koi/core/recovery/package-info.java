/** The state with which a new store begins after a restore or a lost quorum. */
@NullMarked
package dev.koi.core.recovery;

import org.jspecify.annotations.NullMarked;
