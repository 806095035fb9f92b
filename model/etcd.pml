/* A store in etcd that is restored from an old snapshot, which nobody detects (E12).
 * Rounds and writes are one step each, and clocks agree: lease.pml has delays and drift.
 * Invariants: never two runners promoted, and each promotion has a higher epoch than all before it. */
#ifndef GRANTS
#define GRANTS 2
#endif
#ifndef GUARDS
#define GUARDS 2                    /* elections of a candidate that cannot rule out a restore */
#endif
#define W 1                         /* also the end of a lease, which may outlast a restore */
#define NOBODY 2
#define GENERATION 4                /* more epochs than there are grants */

typedef Log {
  byte leader = NOBODY;
  byte holder = NOBODY;
  byte epoch;
  byte floor;
  bit waiting
}
#define COPY(to, from) to.leader = from.leader; to.holder = from.holder; to.epoch = from.epoch; \
  to.floor = from.floor; to.waiting = from.waiting
#define SAME(a, b) (a.leader == b.leader && a.holder == b.holder && a.epoch == b.epoch && \
  a.floor == b.floor && a.waiting == b.waiting)

Log etcd, saved, none;
byte stage;           /* 0: no snapshot yet, 1: taken, 2: restored */
byte guards;          /* stands for the time of day in a floor */
byte grants;

/* Electors. Only a leader's copy of the log matters; a candidate reads it anew. */
Log copy[2];
bit leads[2];
bit vouched[2] = 1;
byte led[2];          /* since its election, while it waits */
byte last[2];         /* E4, E5: since the last RENEW, or the election */

/* Runners. One may take its grant at any time. */
byte dead[2];
byte held[2];         /* the epoch under which it is promoted; 0: none */
byte highest;

#define ACTS(l) (leads[l] && SAME(copy[l], etcd))
#define STEP(x) x = (x < W -> x + 1 : x)

inline step_down(l) {
  leads[l] = 0; led[l] = 0; last[l] = 0; COPY(copy[l], none)
}

/* etcd has not answered this elector for store.leader_ttl, or the elector restarts. */
inline gap(l) {
#ifndef MUT_RESTORE_RULED_OUT
  vouched[l] = 0;
#endif
#ifndef MUT_LEADER_OUTLIVES_THE_GAP
  step_down(l);
#endif
  skip
}

inline give_up(r) {
  if
  :: held[r] != 0 -> dead[r] = held[r]; held[r] = 0
  :: else
  fi
}

inline tick(l) {
  if
  :: leads[l] && copy[l].waiting -> STEP(led[l])
  :: else
  fi;
  if
  :: leads[l] && copy[l].holder != NOBODY -> STEP(last[l])
  :: else
  fi
}

#ifdef MUT_NO_WAIT
#define WAITED 1
#else
#define WAITED (!etcd.waiting)
#endif
#ifdef MUT_UNPROMOTED_HOLDER_ANSWERED
#define LATEST 1
#else
#define LATEST (etcd.epoch > etcd.floor)
#endif
#ifdef MUT_NO_FLOOR
#define NEXT (etcd.epoch + 1)
#undef LATEST
#define LATEST (!etcd.waiting)
#else
#define NEXT ((etcd.epoch > etcd.floor -> etcd.epoch : etcd.floor) + 1)
#endif

inline grant(l, r) {
  grants++; etcd.epoch = NEXT; etcd.holder = r; COPY(copy[l], etcd)
}

/* The first LEASE. A tick is W without a renewal, so later ones only put the next tick off. */
inline promote(l, r) {
  assert(held[1 - r] == 0 && etcd.epoch > highest);
#ifdef REACH
  assert(stage < 2 || highest == 0 || etcd.epoch < etcd.floor || guards == 0);
#endif
  last[l] = 0; held[r] = etcd.epoch; highest = etcd.epoch
}

#define FREE(l) (ACTS(l) && etcd.holder == NOBODY && WAITED && grants < GRANTS)
#define TAKES(l, r) (ACTS(l) && etcd.holder == r && held[r] == 0 && etcd.epoch > dead[r] && LATEST)

active [2] proctype elector() {
end:
  do
  :: d_step { vouched[_pid] -> gap(_pid) }
  :: d_step { leads[_pid] && !SAME(copy[_pid], etcd) -> step_down(_pid) }
  :: d_step { leads[1 - _pid] && etcd.leader == 1 - _pid && !vouched[_pid] -> vouched[_pid] = 1 }
  :: d_step { /* the key may be taken at any time */
       !leads[_pid] && (vouched[_pid] || guards < GUARDS) ->
       if
       :: !vouched[_pid] -> guards++; etcd.floor = GENERATION * guards; etcd.waiting = 1
       :: else
       fi;
       etcd.leader = _pid; COPY(copy[_pid], etcd); leads[_pid] = 1; vouched[_pid] = 1 }
  :: d_step { ACTS(_pid) && etcd.waiting && led[_pid] >= W ->
       etcd.waiting = 0; copy[_pid].waiting = 0; led[_pid] = 0 }
  :: d_step { /* silence, or RELEASED */
       ACTS(_pid) && etcd.holder != NOBODY && (last[_pid] >= W || dead[etcd.holder % 2] >= etcd.epoch) ->
       etcd.holder = NOBODY; copy[_pid].holder = NOBODY; last[_pid] = 0 }
  :: d_step { FREE(_pid) -> grant(_pid, 0) }
  :: d_step { FREE(_pid) -> grant(_pid, 1) }
  :: d_step { TAKES(_pid, 0) -> promote(_pid, 0) }
  :: d_step { TAKES(_pid, 1) -> promote(_pid, 1) }
  od
}

active proctype world() {
end:
  do
  :: d_step { tick(0); tick(1); give_up(0); give_up(1) }
  :: d_step { held[0] != 0 -> give_up(0) }
  :: d_step { held[1] != 0 -> give_up(1) }
  :: d_step { stage == 0 -> COPY(saved, etcd); stage = 1 }
  :: d_step { stage == 1 ->
       COPY(etcd, saved); COPY(saved, none); stage = 2;
#ifndef LIMIT_RESTORE_WITHOUT_A_GAP
       gap(0); gap(1);
#endif
       skip }
  od
}
