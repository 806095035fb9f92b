/** The format of a backup of the store. */
@NullMarked
package dev.koi.wire.backup;

import org.jspecify.annotations.NullMarked;
