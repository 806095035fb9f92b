package dev.koi.sim.mutant;

import dev.koi.sim.mutant.Mutant.Edit;
import java.util.List;

/** Mistakes in the backend on etcd. */
final class EtcdMistakes {

  static final String WORLD = "etcd";

  private static final String NODE = "node/src/main/java/dev/koi/node/quorum/etcd/";

  static final List<Mutant> ALL =
      List.of(
          new Mutant(
              "etcd-read-without-a-round",
              WORLD,
              NODE + "LeaderTerm.java",
              List.of(
                  new Edit(
                      "reads.add(new Read(reader.request(), then));",
                      "then.accept(new Fate.Done<>(null));"))),
          new Mutant(
              "etcd-leader-does-not-wait",
              WORLD,
              NODE + "EtcdBackend.java",
              List.of(
                  new Edit(
                      "term == null ? client.now() : term.began()",
                      "client.now().minus(Duration.ofDays(1))"))),
          new Mutant(
              "etcd-restore-ruled-out",
              WORLD,
              NODE + "EtcdBackend.java",
              List.of(
                  new Edit("continuity.isVouched(now) && lostHead == null", "lostHead == null"))));

  private EtcdMistakes() {}
}
