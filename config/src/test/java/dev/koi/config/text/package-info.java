@NullMarked
package dev.koi.config.text;

import org.jspecify.annotations.NullMarked;
