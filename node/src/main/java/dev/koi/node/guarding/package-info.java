/** The daemon's side of the guards: arming, release tickets and clean-up. */
@NullMarked
package dev.koi.node.guarding;

import org.jspecify.annotations.NullMarked;
