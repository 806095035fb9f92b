/** The backend without a store: Bully election, and promises of each elector. */
@NullMarked
package dev.koi.node.quorum.bully;

import org.jspecify.annotations.NullMarked;
