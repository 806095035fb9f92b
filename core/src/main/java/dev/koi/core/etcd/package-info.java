/** The decisions of the backend that keeps the log in etcd. */
@NullMarked
package dev.koi.core.etcd;

import org.jspecify.annotations.NullMarked;
