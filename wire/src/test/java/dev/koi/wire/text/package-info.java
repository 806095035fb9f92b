@NullMarked
package dev.koi.wire.text;

import org.jspecify.annotations.NullMarked;
