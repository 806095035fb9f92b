/** Where the store is on disk, and the request that has koinode replace it. */
@NullMarked
package dev.koi.config.recovery;

import org.jspecify.annotations.NullMarked;
