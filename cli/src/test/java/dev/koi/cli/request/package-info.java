@NullMarked
package dev.koi.cli.request;

import org.jspecify.annotations.NullMarked;
