/** Runs a driver, either for one action or as a resident process that answers many. */
@NullMarked
package dev.koi.drivers.kit.host;

import org.jspecify.annotations.NullMarked;
