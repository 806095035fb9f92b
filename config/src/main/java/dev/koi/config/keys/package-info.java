/**
 * The key file of a cluster: who has it may speak. Begin with {@link dev.koi.config.keys.KeyFile}.
 */
@NullMarked
package dev.koi.config.keys;

import org.jspecify.annotations.NullMarked;
