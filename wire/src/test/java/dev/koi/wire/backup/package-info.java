/** Tests of the backup file. */
@NullMarked
package dev.koi.wire.backup;

import org.jspecify.annotations.NullMarked;
