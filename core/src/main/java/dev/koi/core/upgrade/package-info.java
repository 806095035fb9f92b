/** When the feature level of a cluster rises: by itself, or by {@code koi upgrade finalize}. */
@NullMarked
package dev.koi.core.upgrade;

import org.jspecify.annotations.NullMarked;
