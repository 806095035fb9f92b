@NullMarked
package dev.koi.cli.kv;

import org.jspecify.annotations.NullMarked;
