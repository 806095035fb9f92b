/** The script contract as types: what koi tells a script, and what a script answers. */
@NullMarked
package dev.koi.drivers.kit.contract;

import org.jspecify.annotations.NullMarked;
