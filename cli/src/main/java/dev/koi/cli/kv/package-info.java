/**
 * Carries out {@code koi kv}, with its imports and watches. Start at {@link dev.koi.cli.kv.Keys}.
 */
@NullMarked
package dev.koi.cli.kv;

import org.jspecify.annotations.NullMarked;
