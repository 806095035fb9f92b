/** Collections that the immutable state of the other packages is built from. */
@NullMarked
package dev.koi.core.collect;

import org.jspecify.annotations.NullMarked;
