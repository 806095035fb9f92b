/** Text as people save and type it: encodings, long lines, look-alike characters, arguments. */
@NullMarked
package dev.koi.config.text;

import org.jspecify.annotations.NullMarked;
