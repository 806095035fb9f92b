/* Two groups with different leases, renewed in batches, and a resource that moves between them (E10).
 * lease.pml has elections, open proposals and restarts in full; README.md says what stands for them here.
 * Runner 0 holds epoch 1 of both groups. Epoch 2 of either goes to runner 1.
 * Scopes: TERMS=2 (a second leader), N=2 (two batches under way), RESOURCE. */
#ifndef TERMS
#define TERMS 1
#endif
#ifndef N
#define N 1                         /* batches that runner 0 remembers at a time */
#endif
#define LSOFT 1
#define LEND(g) (1 + (g))           /* group 1 has the longer lease */
#define SLOW 1                      /* drift and rounding, as in sizes.pml */
#define FAST 1
#define W(g) (LEND(g) + SLOW + FAST)
#define CAP (LEND(1) + SLOW + 1)    /* older than this is all the same */

/* A set of groups or of batches is a bit for each. */
#define BOTH 3
#define IN(set, x) (((set) >> (x)) & 1)
#define ADD(set, x) set = (set) | (1 << (x))
#define DROP(set, x) set = (set) & (255 - (1 << (x)))

/* The voter that the majorities of both leaders share. Once it has voted, leader 0 is stale. */
bit voted;
byte age;             /* E5b: since it confirmed leader 0 */

/* Leaders. */
byte held[2];         /* the groups whose epoch 1 is in force, as this leader has applied it */
byte last[4];         /* E3: since lastRenew, by leader and group */
byte queued;          /* batches that leader 0 received, and that wait for the next round */
byte round;           /* batches that the running round answers */
bit confirmed;        /* a majority has confirmed that round */
#define LAST(l, g) last[2 * (l) + (g)]
/* With two batches leader 1 only grants, which keeps the search small. */
#define RECEIVES(l) ((l) == 0 || (voted && N == 1))
#define CURRENT(l) (voted == (l))

/* The log. */
byte granted;         /* the groups whose epoch 2 is committed */
byte owner;           /* E10: the group that the resource belongs to */
byte names;           /* E10: the groups whose epoch 2 names the resource. Of epoch 1, group 0 does. */

/* Runner 0. */
byte promoted; byte dead; byte t0[2];
byte listed[N];       /* the entries of a batch; 0: no batch */
byte leased[N];       /* the entries that were answered with LEASE; the others got REVOKED */
byte sealed[N];       /* R2: since the moment before the batch was sealed */

/* E3: a batch renews each group that it lists. */
#ifdef MUT_FIRST_ENTRY_STAMPED
#define E3_STAMPS(n, g) (IN(listed[n], g) && (g == 0 || listed[n] != BOTH))
#else
#define E3_STAMPS(n, g) IN(listed[n], g)
#endif

/* E3: a round answers only the batches that were received before it was sent. */
#ifdef MUT_BATCH_JOINS_A_RUNNING_ROUND
#define E3_WAITS(n) if :: round -> ADD(round, n) :: else -> ADD(queued, n) fi
#else
#define E3_WAITS(n) ADD(queued, n)
#endif

/* R2: an answer renews the groups whose entry says LEASE, from the moment of that batch. */
#if defined(MUT_UNLISTED_GROUP_RENEWED)
#define R2_RENEWS(n, g) (IN(leased[n], g) || !IN(listed[n], g))
#elif defined(MUT_ONE_RESULT_FOR_ALL)
#define R2_RENEWS(n, g) IN(listed[n], g)
#else
#define R2_RENEWS(n, g) IN(leased[n], g)
#endif
#ifdef MUT_MOMENT_OF_THE_NEWEST_BATCH
#define R2_MOMENT(n) (listed[1 - n] && sealed[1 - n] < sealed[n] -> sealed[1 - n] : sealed[n])
#else
#define R2_MOMENT(n) sealed[n]
#endif

/* E4: each group has its own W. */
#ifdef MUT_SHORTEST_WAIT_FOR_ALL
#define SILENT(l, g) (LAST(l, g) > W(0) - FAST)
#else
#define SILENT(l, g) (LAST(l, g) > W(g) - FAST)
#endif

/* E5b: a new leader waits for every group. */
#ifdef MUT_NEW_LEADER_WAITS_FOR_ONE
#define E5_SINCE(g) (g == 0 -> age : CAP)
#else
#define E5_SINCE(g) age
#endif

/* E6a: RELEASED names its group. It is in flight from the moment that dead is on disk. */
#ifdef MUT_RELEASED_FREES_BOTH
#define RELEASED(g) (dead != 0)
#else
#define RELEASED(g) IN(dead, g)
#endif

/* E10: a changed or removed group is released first. */
#ifdef MUT_CHANGE_FREES_AT_ONCE
#define E10_CHANGED(g) (g == 0 && owner == 1)
#else
#define E10_CHANGED(g) false
#endif

/* E10: no grant names the resource while a grant of the other group does. */
#ifdef MUT_RESOURCE_GRANTED_WHILE_HELD
#define E10_FREE(l, g) true
#else
#define E10_FREE(l, g) (owner != g || g == 0 || !(IN(held[l], 0) || IN(names, 0)))
#endif

/* E10: a runner promotes what its grant names, whatever its own file says by now. */
#ifdef MUT_RESOURCE_BY_THE_LOCAL_FILE
#define RESOURCE_ON_0 (promoted != 0)
#else
#define RESOURCE_ON_0 IN(promoted, 0)
#endif

/* The invariants. Runner 1 counts as promoted from its grant on, which allows more than R3 does. */
#define JUDGE assert((promoted & granted) == 0); JUDGE_RESOURCE; REACHED
#ifdef RESOURCE
#define JUDGE_RESOURCE assert(!(RESOURCE_ON_0 && names != 0) && names != BOTH)
#else
#define JUDGE_RESOURCE skip
#endif

/* With REACH the assertion is to be violated. 1: group 1 lapses and moves, while runner 0 keeps the shorter
 * lease of group 0. 2: one round answers two batches. 3: one answer has both results. 4: the resource moves.
 */
#ifndef REACH
#define REACH 0
#endif
#define REACHED \
  assert(!(REACH == 1 && IN(granted, 1) && dead == 0 && IN(promoted, 0)) && !(REACH == 4 && IN(names, 1)))

inline forget(n) {
  listed[n] = 0; leased[n] = 0; sealed[n] = 0;
  DROP(queued, n); DROP(round, n); confirmed = confirmed && round
}

#define STAMP(n, g) if :: E3_STAMPS(n, g) && IN(held[l], g) && CURRENT(l) -> LAST(l, g) = 0 :: else fi
#define ANSWER(n) \
  leased[n] = listed[n] & held[l]; assert(!(REACH == 3 && leased[n] && leased[n] != listed[n]))

/* A batch arrives: late, often, or at both leaders. Nobody follows the last leader, so its rounds always
 * succeed, and it may as well answer at once. */
#define RECEIVE(n) \
  :: d_step { RECEIVES(l) && listed[n] && !leased[n] -> \
      STAMP(n, 0); STAMP(n, 1); if :: l == TERMS - 1 -> ANSWER(n) :: else -> E3_WAITS(n) fi }

/* E4, E6a: epoch 1 of one group ends. E8, E10: the next is granted. */
#define PLACE(g) \
  :: d_step { CURRENT(l) && IN(held[l], g) && (SILENT(l, g) || RELEASED(g) || E10_CHANGED(g)) -> \
      DROP(held[l], g); LAST(l, g) = CAP } \
  :: d_step { CURRENT(l) && !IN(held[l], g) && !IN(granted, g) && E10_FREE(l, g) -> \
      ADD(granted, g); NAME_RESOURCE(g); JUDGE }
#ifdef RESOURCE
#define NAME_RESOURCE(g) if :: owner == g -> ADD(names, g) :: else fi
#else
#define NAME_RESOURCE(g) skip
#endif

proctype Leader(byte l) {
  do
  RECEIVE(0)
#if N > 1
  RECEIVE(1)
#endif
  /* E3: one round for all that is queued. */
  :: d_step { l == 0 && queued && !round -> round = queued; queued = 0; confirmed = 0 }
  :: d_step { l == 0 && round && !confirmed && !voted -> confirmed = 1; age = 0 }
  :: d_step { l == 0 && round && confirmed ->
      assert(!(REACH == 2 && round == BOTH));
      if :: IN(round, 0) -> ANSWER(0) :: else fi;
#if N > 1
      if :: IN(round, 1) -> ANSWER(1) :: else fi;
#endif
      round = 0; confirmed = 0 }
  PLACE(0)
  PLACE(1)
#ifdef RESOURCE
  :: d_step { CURRENT(l) && owner == 0 -> owner = 1 }
#endif
  /* E2, E5b: leader 1 is elected, and has all that is committed. */
  :: d_step { l == 1 && !voted ->
      voted = 1; held[1] = held[0];
      LAST(1, 0) = (IN(held[1], 0) -> E5_SINCE(0) : CAP); LAST(1, 1) = (IN(held[1], 1) -> E5_SINCE(1) : CAP);
      age = CAP; LAST(0, 0) = CAP; LAST(0, 1) = CAP }
  od
}

/* R4: no entry for a lease that has lapsed. R1: none for an epoch that was given up. */
#define RENEWS(g) (!IN(dead, g) && !(IN(promoted, g) && t0[g] > LSOFT))
#define RENEW(n, g) \
  if :: R2_RENEWS(n, g) && !IN(dead, g) && R2_MOMENT(n) < t0[g] -> t0[g] = R2_MOMENT(n) :: else fi

/* R2: a batch lists any of the groups under one fresh nonce. */
#define BATCH(n) \
  :: d_step { RENEWS(0) -> forget(n); listed[n] = 1 } \
  :: d_step { RENEWS(1) -> forget(n); listed[n] = 2 } \
  :: d_step { RENEWS(0) && RENEWS(1) -> forget(n); listed[n] = BOTH } \
  :: d_step { leased[n] -> RENEW(n, 0); RENEW(n, 1); forget(n) }

/* R3: it promotes. R4, G3: it demotes, or the guard cuts. R1, R5: it releases (with one leader only). */
#define WORKER(g) \
  :: d_step { !IN(promoted, g) && !IN(dead, g) && t0[g] <= LSOFT -> ADD(promoted, g); JUDGE } \
  :: d_step { IN(promoted, g) -> DROP(promoted, g) } \
  :: d_step { TERMS == 1 && !IN(promoted, g) && !IN(dead, g) -> ADD(dead, g); t0[g] = CAP }

proctype Runner() {
  do
  BATCH(0)
#if N > 1
  BATCH(1)
#endif
  WORKER(0)
  WORKER(1)
  od
}

#define OLDER(x) x = (x < CAP -> x + 1 : CAP)
/* G3: by its own Lend of a clock that is SLOW, a promoted group has ended, or time does not pass. */
#define ENDS(g) (!IN(promoted, g) || t0[g] < LEND(g) + SLOW)
#define LEASE_AGES(g) OLDER(t0[g]); if :: t0[g] > LSOFT && !IN(promoted, g) -> t0[g] = CAP :: else fi
/* A batch as old as the longest lease renews nothing, and can only make a leader wait longer. */
#define BATCH_AGES(n) \
  if :: listed[n] -> sealed[n]++ :: else fi; if :: sealed[n] == CAP - 1 -> forget(n) :: else fi

proctype Clock() {
  do
  :: d_step { ENDS(0) && ENDS(1) ->
      OLDER(age); OLDER(last[0]); OLDER(last[1]); OLDER(last[2]); OLDER(last[3]);
      LEASE_AGES(0); LEASE_AGES(1);
      BATCH_AGES(0);
#if N > 1
      BATCH_AGES(1);
#endif
    }
  od
}

init {
  d_step { held[0] = BOTH; t0[0] = CAP; t0[1] = CAP; age = CAP; last[2] = CAP; last[3] = CAP }
  atomic {
    run Leader(0);
#if TERMS > 1
    run Leader(1);
#endif
    run Runner(); run Clock()
  }
}
