/** The backup file, and the request that has koinode replace its store. */
@NullMarked
package dev.koi.wire.backup;

import org.jspecify.annotations.NullMarked;
