@NullMarked
package dev.koi.core.recovery;

import org.jspecify.annotations.NullMarked;
