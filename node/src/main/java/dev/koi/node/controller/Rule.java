package dev.koi.node.controller;

import dev.koi.core.lease.PromiseBook;
import dev.koi.node.base.Gear;
import dev.koi.node.base.Self;
import dev.koi.node.quorum.Agreement;
import dev.koi.node.quorum.bully.BullyAgreement;
import dev.koi.node.quorum.bully.PromisedLeases;
import dev.koi.node.quorum.raft.ReadIndexConfirmer;
import dev.koi.node.quorum.raft.StoreAgreement;
import dev.koi.node.quorum.raft.StoreSide;
import dev.koi.node.state.Memory;

/** By which rules this cluster agrees: all three together are one choice. */
public record Rule(Agreement agreement, Leases leases, StoreSide store) {

  /** Those of a cluster whose electors are listed, or are not. */
  public static Rule of(Self self, Gear gear, Memory memory, PromiseBook book) {
    StoreSide store = new StoreSide(self, gear.ports(), gear.post(), gear.diary(), memory);
    return self.configuration().cluster().hasStore()
        ? new Rule(
            new StoreAgreement(self, gear.diary(), store),
            new Leases(self, gear.post(), gear.diary(), memory, new ReadIndexConfirmer(store)),
            store)
        : new Rule(
            new BullyAgreement(self, gear.diary(), memory),
            new Leases(
                self, gear.post(), gear.diary(), memory, new PromisedLeases(self, gear.post(), memory, book)),
            store);
  }
}
