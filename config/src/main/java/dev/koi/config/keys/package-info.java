/**
 * The key file of a cluster, its rotation, and the file of API tokens. Begin with {@link
 * dev.koi.config.keys.KeyFile}.
 */
@NullMarked
package dev.koi.config.keys;

import org.jspecify.annotations.NullMarked;
