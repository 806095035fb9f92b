/** A simulated etcd: its keys and leases, and the network between it and its clients. */
@NullMarked
package dev.koi.sim.etcd;

import org.jspecify.annotations.NullMarked;
