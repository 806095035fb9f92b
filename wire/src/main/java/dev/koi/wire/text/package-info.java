/** Text as people save and type it: encodings, size limits, look-alike characters, arguments. */
@NullMarked
package dev.koi.wire.text;

import org.jspecify.annotations.NullMarked;
