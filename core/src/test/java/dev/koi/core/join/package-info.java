/** Tests of who may join. */
@NullMarked
package dev.koi.core.join;

import org.jspecify.annotations.NullMarked;
