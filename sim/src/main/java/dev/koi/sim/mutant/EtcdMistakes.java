package dev.koi.sim.mutant;

import dev.koi.sim.mutant.Mutant.Edit;
import java.util.List;

/** Mistakes in the backend on etcd. */
final class EtcdMistakes {

  static final String WORLD = "etcd";

  static final String REPLICAS = "etcd-replicas";

  private static final String UNVERIFIED_SETS =
      "core/src/main/java/dev/koi/core/replication/UnverifiedSets.java";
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
                  new Edit("continuity.isVouched(now) && lostHead == null", "lostHead == null"))),
          new Mutant(
              "etcd-restored-set-trusted",
              REPLICAS,
              UNVERIFIED_SETS,
              List.of(new Edit("&& !numberedFromFloor;", "&& false;"))),
          new Mutant(
              "etcd-lost-grant-ruled-out",
              REPLICAS,
              UNVERIFIED_SETS,
              List.of(new Edit("if (set == null || (", "if (set == null || true || ("))));

  private EtcdMistakes() {}
}
