package dev.koi.wire.datagram;

import dev.koi.core.agreed.Freed;
import dev.koi.core.agreed.Proof;
import dev.koi.core.message.Message.Released;
import dev.koi.core.name.Epoch;
import dev.koi.core.name.GroupName;
import dev.koi.core.name.Machine;
import dev.koi.wire.proto.ProofProto;
import dev.koi.wire.proto.Proto;

/** On which machine a node runs, and how it is known that a holder is down, each way. */
public final class ProofFields {

  private ProofFields() {}

  static ProofProto.Machine machine(Machine machine) {
    return ProofProto.Machine.newBuilder()
        .setPrint(Fields.uuid(machine.print()))
        .setContained(machine.contained())
        .build();
  }

  static Machine machine(ProofProto.Machine p) {
    return new Machine(Fields.uuid(p.getPrint()), p.getContained());
  }

  static Proto.Released.Builder released(Released m) {
    Proto.Released.Builder b =
        Proto.Released.newBuilder()
            .setGroup(m.group().text())
            .setEpoch(m.epoch().number())
            .setHolder(Fields.incarnation(m.holder()));
    return switch (m.by()) {
      case DAEMON -> b;
      case STOPPING_DAEMON -> b.setStoppingDaemon(ProofProto.Proof.Fact.getDefaultInstance());
      case GUARDS -> b.setGuards(ProofProto.Proof.Fact.getDefaultInstance());
    };
  }

  static Released released(Proto.Released p) {
    Released.By by =
        switch (p.getByCase()) {
          case BY_NOT_SET -> Released.By.DAEMON;
          case STOPPING_DAEMON -> Released.By.STOPPING_DAEMON;
          case GUARDS -> Released.By.GUARDS;
        };
    return new Released(
        new GroupName(p.getGroup()), new Epoch(p.getEpoch()), Fields.incarnation(p.getHolder()), by);
  }

  static Proto.Freed freed(Freed freed) {
    return Proto.Freed.newBuilder()
        .setEpoch(freed.epoch().number())
        .setHolder(Fields.incarnation(freed.holder()))
        .setProof(proof(freed.proof()))
        .setAtMillis(freed.atMillis())
        .build();
  }

  static Freed freed(Proto.Freed p) {
    return new Freed(
        new Epoch(p.getEpoch()),
        Fields.incarnation(p.getHolder()),
        proof(p.getProof()),
        p.getAtMillis());
  }

  public static ProofProto.Proof proof(Proof proof) {
    ProofProto.Proof.Builder b = ProofProto.Proof.newBuilder();
    ProofProto.Proof.Fact fact = ProofProto.Proof.Fact.getDefaultInstance();
    switch (proof) {
      case Proof.Demoted _ -> {}
      case Proof.Stopped _ -> b.setStopped(fact);
      case Proof.TakenDown _ -> b.setTakenDown(fact);
      case Proof.Rebooted _ -> b.setRebooted(fact);
      case Proof.Restarted _ -> b.setRestarted(fact);
      case Proof.Fenced _ -> b.setFenced(fact);
      case Proof.ConfirmedDead c ->
          b.setConfirmedDead(
              ProofProto.Proof.Word.newBuilder().setBy(c.by()).setReason(c.reason()));
    }
    return b.build();
  }

  /** The reverse. Of a newer version's proof it matters to heartbeats only that it is one. */
  public static Proof proof(ProofProto.Proof p) {
    return switch (p.getKindCase()) {
      case STOPPED -> new Proof.Stopped();
      case TAKEN_DOWN -> new Proof.TakenDown();
      case REBOOTED -> new Proof.Rebooted();
      case RESTARTED -> new Proof.Restarted();
      case FENCED -> new Proof.Fenced();
      case CONFIRMED_DEAD ->
          new Proof.ConfirmedDead(p.getConfirmedDead().getBy(), p.getConfirmedDead().getReason());
      case KIND_NOT_SET -> new Proof.Demoted();
    };
  }
}
