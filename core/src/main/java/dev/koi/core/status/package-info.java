/** The decisions behind {@code koi status}: the verdict, and what counts as stalled. */
@NullMarked
package dev.koi.core.status;

import org.jspecify.annotations.NullMarked;
