@NullMarked
package dev.koi.config.file;

import org.jspecify.annotations.NullMarked;
