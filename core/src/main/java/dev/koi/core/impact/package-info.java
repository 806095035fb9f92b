/** What a change of master or a restart would lose or interrupt, as the services answer it. */
@NullMarked
package dev.koi.core.impact;

import org.jspecify.annotations.NullMarked;
