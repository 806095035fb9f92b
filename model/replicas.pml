/* Replicated data (D1 to D4, D6, D11): one group, its replica set, and the data of each node. replicas.md
 * comes first.
 * Elections and leases are left to lease.pml: a commit is one step here, and an epoch may end at any time. */
#ifndef NODES
#define NODES 3
#endif
#ifndef K
#define K 1         /* sync_replicas: 1 or 2 */
#endif
#ifndef ENTRIES
#define ENTRIES 2   /* how many the masters append in all: up to 5 */
#endif
#define NONE 255

/* A set of nodes is a bit mask. So is a log: entry n is bit n, entry 0 is the initial data, and no number is
 * used twice. */
#define BIT(n) (1 << (n))
#define ALL (BIT(NODES) - 1)
#define HAS(set, n) (((set) >> (n)) & 1)
#define ADD(set, n) set = set | BIT(n)
#define REMOVE(set, n) set = set & ~BIT(n)
#define WITHIN(part, whole) (((part) & ~(whole)) == 0)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2) + HAS(set, 3))
#define FIRST(n, entries) ((entries) & (BIT(n) - 1))
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#if NODES == 3
#define SUM(f, a) (f(0, a) + f(1, a) + f(2, a))
#else
#define SUM(f, a) (f(0, a) + f(1, a) + f(2, a) + f(3, a))
#endif

/* Positions are even, which leaves room for a lower bound between two of them. */
#ifdef TIMELINES
#define POSITION(entries) (2 * (entries))
#else
#define POSITION(entries) (2 * (SIZE(entries) + HAS(entries, 4) + HAS(entries, 5)))
#endif

/* Committed: ReplicaSet, and whether its epoch is held. */
bit held = 1; bit promoted;
byte master; byte start;
byte members = 1; byte k;
byte named; byte count;         /* the sync assignment */
byte limit[NODES];              /* ReplicaSet.limit of the node's lineage: NONE if that is the latest epoch */

/* The master. */
bit begun; bit acting;          /* its promotion has begun; it takes writes */
/* the weakest assignment that may be in force: all names, and the lowest count */
byte accepts; byte waitsFor;
byte applied;                   /* the position that it read after applying the committed assignment, or 0 */
bit appliedSent;                /* a report has said so */

/* The nodes. */
byte log[NODES];
byte streaming;                 /* those that take data from the master */
byte answered;                  /* those that have answered for the latest epoch */

/* What a leader may have heard. */
byte answer[NODES];             /* the final position, or NONE */
/* the highest position at which the node was a usable standby in this epoch */
byte reported[NODES];

byte appended;
byte acknowledged;              /* the entries that must never be lost */

#ifdef LOSS
byte mark[NODES]; bit lost[NODES];   /* DataRecord */
#define WIPED(x) (lost[x] || mark[x] > POSITION(log[x]))
#define OTHER_WIPED(y, x) (y != x && WIPED(y))
#define MAY_LOSE(x) (SUM(OTHER_WIPED, x) < LOSS)   /* LOSS is how many nodes may lack data at a time */
#else
#define WIPED(x) false
#endif

#ifdef CRASH
byte bound[NODES];              /* what a crashed master reports instead of its position, or 0 */
byte promotedAt;                /* the master's first position in its epoch */
#define SHOWN(x) (bound[x] != 0 -> bound[x] : POSITION(log[x]))
#define EXACT(x) bound[x] = 0
#else
#define SHOWN(x) POSITION(log[x])
#define EXACT(x) skip
#endif

#ifdef SHORT_MASTER
bit shortened;
/* A member that has answered within the history, with more than these entries. */
#define AHEAD(x, entries) (HAS(members, x) && answer[x] != NONE && answer[x] <= limit[x] && \
  answer[x] > POSITION(entries))
#endif

#define NO_LAPSE 0
#define UNSEEN 1
#define RECORDED 2
#define REPAIRED 3
#define OVER 4
#ifdef LAPSE
byte lapse;
byte exposed;                   /* the entries that were acknowledged in the lapse */
bit alarm;                      /* the leader's latest report of the master says UNPROTECTED */
bit covered;                    /* k = 0 has been committed for this lapse */
#else
#define lapse NO_LAPSE
#define alarm false
#define covered false
#endif
#define LAPSING (lapse == UNSEEN || lapse == RECORDED)
#define UNPROTECTED (lapse == RECORDED || lapse == REPAIRED)

/* Choices within one step, 0 between steps. */
byte node; byte nextNamed; byte nextCount; byte choice;
/* Values within one d_step. */
hidden byte i; hidden byte part; hidden byte usable; hidden byte highest; hidden byte lowest;
hidden byte threshold;

#define FOLLOWING(x) (HAS(streaming, x) && limit[x] == NONE)
#define USABLE(x) (FOLLOWING(x) && !WIPED(x))
#define HOLDS(x, entries) (HAS(accepts, x) && WITHIN(entries, log[x]))
#define HOLDERS(entries) SUM(HOLDS, entries)

#include "replica_rules.pml"

/* With REACH, an assertion fails once that event and later the event THEN have occurred. */
#define FAILOVER 1              /* a grant without the last master's answer, after an acknowledged write */
#define LAST_MASTER_ALONE 2
#define GROWS 3
#define SHRINKS 4
#define K_RISES 5
#define REWINDS 6
#define RECOVERS 7
#define K_FALLS_FOR_A_LAPSE 8
#define PROMOTION_INTERRUPTED 9
#define BOUND_OUTRANKED 10
#ifdef REACH
#ifndef THEN
#define THEN FAILOVER
#endif
bit reached;
#define SAW(event, condition) assert(!(reached && event == THEN && (condition))); \
  reached = reached || (event == REACH && (condition))
#else
#define SAW(event, condition) skip
#endif

inline stop() { begun = 1; acting = 0 }

/* Ends each step. A write is acknowledged, and a standby's position is reported, as early as possible. */
inline update() {
  if
  :: acting ->
    for (i : 1 .. ENTRIES) {
      part = FIRST(i + 1, log[master]);
      if :: HOLDERS(part) >= waitsFor -> acknowledged = acknowledged | part :: else fi
    }
#ifdef LAPSE
    exposed = (LAPSING -> log[master] : exposed)
#endif
  :: !acting && begun -> accepts = 0; waitsFor = 0; streaming = 0
  :: else
  fi;
#if !defined(CRASH) && !defined(REACH)
  /* the master is at or above it from now on, or below its mark */
  start = (limit[master] == NONE -> 0 : start);
#endif
#ifdef LAPSE
  acknowledged = acknowledged | (D6_COVERED -> exposed : 0);
#endif
  for (i : 0 .. NODES - 1) {
    if
    :: held && D4_USABLE(i) -> reported[i] = MAX(reported[i], POSITION(log[i]))
    :: else -> reported[i] = (reported[i] < (applied != 0 -> applied : POSITION(log[master])) ->
        0 : reported[i])
    fi;
#ifdef LOSS
    mark[i] = (lost[i] -> NONE : mark[i])   /* it is set anew before it is read again */
#endif
  }
  skip
}

inline append() { appended++; ADD(log[master], appended) }

inline forgetAnswers(condition) {
  for (i : 0 .. NODES - 1) { answer[i] = (condition -> NONE : answer[i]) }
  skip
}

/* What SetChanges.assigned and SetChanges.granted have in common. The master may use the assignment from now
 * on. */
inline assign() {
  named = nextNamed; count = nextCount; nextNamed = 0; nextCount = 0;
  k = D4_K;
  D4_RENUMBER;
  D4_BEFORE_SYNC;
#ifndef NO_SYNC
  accepts = accepts | named; waitsFor = MIN(waitsFor, count)
#endif
}

/* Survey.next. The threshold is the lowest answer that has a quorum at or below it, or else that of the last
 * master. */
#define AT_MOST(x, position) (HAS(D2_COUNTED, x) && answer[x] <= position)
inline survey() {
  usable = 0; highest = 0; lowest = NONE; threshold = NONE;
  for (i : 0 .. NODES - 1) {
    if
    :: answer[i] != NONE && D3_INTACT(i) && (i == master || D3_IN_HISTORY(i)) ->
      ADD(usable, i); highest = MAX(highest, answer[i])
    :: else
    fi
  }
  if
  :: HAS(usable, master) && answer[master] >= D3_MASTER_NEEDS -> threshold = answer[master]
  :: else -> REMOVE(usable, master)
  fi;
  for (i : 0 .. NODES - 1) {
    if :: HAS(D2_COUNTED, i) && SUM(AT_MOST, answer[i]) >= D2_QUORUM ->
      lowest = MIN(lowest, answer[i]) :: else fi
  }
  threshold = (lowest != NONE -> lowest : threshold)
}
/* Any of these may be chosen, since a higher one may be drained or unfit. */
#define ELIGIBLE(x) (HAS(usable, x) && D2_REACHES(x))

/* Any set of nodes without x. */
inline pickStandbys(set, x) {
  if
  :: set = 0 :: set = 1 :: set = 2 :: set = 3
#if NODES > 3
  :: set = 4 :: set = 5 :: set = 6 :: set = 7
#endif
  fi;
  set = FIRST(x, set) | ((set >> x) << (x + 1))
}

#ifdef ZONES
#include "zones.pml"
#endif

/* The next assignment of master x. With a sync script it is any at all, which covers every reason to choose
 * one. */
inline choose(x) {
  pickStandbys(nextNamed, x);
#ifdef NO_SYNC
  d_step { nextNamed = (nextNamed | members) & ~BIT(x); nextCount = MIN(K, SIZE(nextNamed)) }
#elif defined(OTHER_ZONE)
  chooseByZone(x)
#else
  if :: nextCount = 0 :: nextCount = 1 :: K > 1 -> nextCount = 2 fi
#endif
}

/* Whether standby y has confirmed, or may yet confirm, a write of the last master that x lacks. */
#define MAY_CONFIRM(y, x) (HAS((accepts | named) & (streaming | ~answered), y) || (HAS(accepts, y) && \
  !WITHIN(log[y] & log[master], log[x])))

inline grant(x) {
  /* First invariant: the new master has every acknowledged write. */
  assert(WITHIN(acknowledged, log[x]));
#ifdef PAUSE
  /* Second invariant: if the last master still runs, it can acknowledge nothing else. */
  assert((begun && !acting) || (SUM(MAY_CONFIRM, x) < waitsFor && !(LAPSING && covered)));
#endif
  SAW(FAILOVER, answer[master] == NONE && acknowledged > 1);
#ifdef OTHER_ZONE
  SAW(ZONE_FAILOVER, WITHIN(answered, REMOTE(master)) && acknowledged > 1);
#endif
  SAW(LAST_MASTER_ALONE, answered == BIT(master) && SIZE(members) - k > 1 && acknowledged > 1);
  SAW(PROMOTION_INTERRUPTED, begun && !promoted && x != master && answer[master] != NONE &&
    answer[master] > start);
#ifdef CRASH
  SAW(BOUND_OUTRANKED, bound[master] != 0 && answer[master] < answer[x]);
#endif
  k = (k > 0 && D3_LOWERS_K(x) -> k - 1 : k);
  master = x; start = answer[x]; held = 1; promoted = 0;
#ifdef CRASH
  promotedAt = 0;
#endif
  begun = 0; acting = 0; accepts = 0; waitsFor = K; streaming = 0; answered = 0;
  assign();
  members = D4_MEMBERS_OF_GRANT;
  for (i : 0 .. NODES - 1) { limit[i] = D3_LIMIT(i) }
#ifdef LAPSE
  lapse = NO_LAPSE; exposed = 0; covered = 0;
#endif
  forgetAnswers(D1_FORGET_AT_GRANT)
}

/* `follow` begins: the node keeps these entries, which the master has too. It acknowledges before `follow`
 * has ended. */
#define MAY_FOLLOW(x) (x != master && promoted && acting && D1_MAY_FOLLOW(x) && D4_MAY_FOLLOW(x))
inline follow(x, kept) {
  SAW(REWINDS, !WITHIN(log[x], log[master]));
#ifdef LOSS
  D3_NOTE_LOSS(x); D3_RAISE_MARK(x);
#endif
  log[x] = kept; EXACT(x); ADD(streaming, x);
#ifdef NO_SYNC
  ADD(accepts, x)
#endif
}

#ifdef LIMIT_LOSS_ABOVE_THE_MARK
#define SHOWS(x, entries) true
#else
#define SHOWS(x, entries) (POSITION(entries) < mark[x])
#endif

/* The `skip` after each `select` is needed, because spin cannot jump to a d_step. */
inline nodeStep(x) {
  if
  :: d_step { MAY_FOLLOW(x) && !HAS(streaming, x) -> follow(x, log[x] & log[master]) }
  /* `follow` has ended, and the node stores its lineage. */
  :: d_step { D3_HAS_FOLLOWED(x) && limit[x] != NONE ->
#ifdef LOSS
      D3_MARK_AFTER_FOLLOW(x);
#endif
      limit[x] = NONE }
  /* It receives the first entry that it lacks. */
  :: d_step { HAS(streaming, x) && log[x] != log[master] ->
      part = log[master] & ~log[x]; log[x] = log[x] | (part & ~(part - 1)) }
  /* Its final position. */
  :: d_step { !held && !HAS(answered, x) ->
      if :: x == master -> D1_DEMOTE :: else -> D1_DETACH(x) fi;
      ADD(answered, x); answer[x] = SHOWN(x) }
  /* The leader grants it the group. */
  :: { !held && answer[x] != NONE ->
      d_step { survey(); choice = ELIGIBLE(x) };
#ifdef MUT_LABELS_PROVE_A_GRANT
      proveByLabels(x);
#endif
      if :: choice -> choice = 0; choose(x); d_step { grant(x) } :: else fi }
#ifdef LOSS
  /* It saves its high-water mark. */
  :: d_step { mark[x] < POSITION(log[x]) -> mark[x] = POSITION(log[x]) }
  /* It loses all its data or the end of it, and its service starts again. On a master, that ends the
   * epoch. */
  :: { log[x] != 0 && MAY_LOSE(x) && !(x == master && held && begun) -> select(choice : 0 .. ENTRIES); skip;
      d_step {
        part = FIRST(choice, log[x]); choice = 0;
        if
        :: part != log[x] && SHOWS(x, part) ->
          log[x] = part; REMOVE(streaming, x); REMOVE(answered, x); answer[x] = NONE;
          if :: x == master && begun -> stop() :: else fi
        :: else
        fi } }
  /* `follow` rewinds further than it must, or copies the data anew. */
  :: { MAY_FOLLOW(x) && MAY_LOSE(x) -> select(choice : 0 .. ENTRIES); skip;
      d_step { part = FIRST(choice, log[x] & log[master]); choice = 0; follow(x, part) } }
  /* The master tells a wiped standby its position. */
  :: d_step { FOLLOWING(x) && WIPED(x) ->
      SAW(RECOVERS, lost[x] && HAS(members, x) && acknowledged > 1);
      mark[x] = (lost[x] -> POSITION(log[master]) : MIN(mark[x], POSITION(log[master]))); lost[x] = 0 }
#endif
  :: else
  fi
}

#ifdef TIMELINES
#define MAY_PROMOTE (appended < ENTRIES)
#else
#define MAY_PROMOTE true
#endif

inline masterStep() {
  if
  /* MasterRole.verify, then `promote`. */
  :: d_step { !begun && D2_STILL_THERE && MAY_PROMOTE ->
      assert(WITHIN(acknowledged, log[master]));
      limit[master] = NONE; begun = 1; acting = 1; EXACT(master);
#ifdef LOSS
      mark[master] = POSITION(log[master]); lost[master] = 0;
#endif
#ifdef TIMELINES
      append();
#endif
#ifdef CRASH
      promotedAt = POSITION(log[master]);
#endif
      }
  :: d_step { acting && appended < ENTRIES -> append() }
  /* `sync` has ended, and the position is read. A later reading would only demand more of the standbys. */
  :: d_step { held && acting && applied == 0 ->
#ifndef NO_SYNC
      accepts = named; waitsFor = count;
#endif
      applied = D4_AFTER_SYNC; appliedSent = D6_REPORTS_APPLIED }
#ifdef CRASH
  /* It has crashed. It keeps its data, and can prove only an earlier position of its own epoch. */
  :: { !held && promotedAt != 0 && !HAS(answered, master) -> select(choice : 1 .. ENTRIES); skip;
      d_step {
        part = FIRST(choice + 1, log[master]); choice = 0;
        if :: POSITION(part) >= promotedAt -> bound[master] = D3_BOUND(part); promotedAt = 0;
          stop() :: else fi } }
#endif
#ifdef SHORT_MASTER
  /* Once, it has lost the end of its data. No mark shows that, only a standby that is ahead of it. */
  :: { !held && k > 0 && !shortened && !HAS(answered, master) -> select(choice : 1 .. ENTRIES); skip;
      d_step {
        part = FIRST(choice, log[master]); choice = 0;
        if
        :: SUM(AHEAD, part) > 0 ->
          shortened = 1; stop(); log[master] = part; ADD(answered, master); answer[master] = POSITION(part)
        :: else
        fi } }
#endif
#ifdef LAPSE
  /* Commits cease to wait. The driver records that, repairs it, and reports it until the standbys have those
   * commits. */
  :: d_step { acting && lapse < REPAIRED -> lapse++ }
  :: d_step { acting && lapse == REPAIRED && D6_CONFIRMED -> lapse = OVER }
  /* A report reaches the leader. */
  :: d_step { held && acting -> alarm = UNPROTECTED;
      appliedSent = appliedSent || (applied != 0 && D6_REPORTS_APPLIED) }
#endif
  fi
}

/* SetChanges.next. The leader may have heard of fewer standbys than have caught up. */
#define CAUGHT_UP(x, unused) (HAS(named, x) && D4_CAUGHT_UP(x))
#define PROVEN(n) (held && promoted && appliedSent && D6_PROTECTED && n >= k && n <= count && \
  n <= SUM(CAUGHT_UP, 0))
inline settle(n) {
  SAW(SHRINKS, n > 0 && !WITHIN(members, named | BIT(master)) && acknowledged > 1);
  SAW(K_RISES, n > k && acknowledged > 1);
  members = named | BIT(master); k = n
}

inline leaderStep() {
  if
  :: d_step { held && begun && !promoted -> promoted = 1; forgetAnswers(D11_FORGET_AT_PROMOTION) }
  :: { held && promoted -> choose(master);
      d_step { SAW(GROWS, k > 0 && !WITHIN(nextNamed, members) && acknowledged > 1); assign();
        members = D4_MEMBERS } }
  :: d_step { PROVEN(0) -> settle(0) }
  :: d_step { PROVEN(1) -> settle(1) }
  :: d_step { PROVEN(2) -> settle(2) }
#ifdef LAPSE
  :: d_step { held && promoted && alarm && k > 0 ->
      SAW(K_FALLS_FOR_A_LAPSE, !WITHIN(exposed, acknowledged)); k = D6_K; covered = 1; D6_RENUMBER }
#endif
#ifdef NEW_LEADER
  /* Each elector gets the reports separately, so a new leader may have an earlier one. */
  :: d_step { held && alarm -> alarm = 0 }
#endif
#ifdef MUT_CHANGE_OF_AN_EARLIER_EPOCH
  :: d_step { held && lateMembers != 0 -> members = lateMembers | BIT(master); k = lateK; lateMembers = 0;
      lateK = 0 }
#endif
  /* The epoch ends, also before or during the promotion (D11). What no later step reads is cleared. */
  :: d_step { held ->
      D4_PROPOSE_LATE;
      held = 0; count = 0; applied = 0; appliedSent = 0;
      for (i : 0 .. NODES - 1) { reported[i] = 0 }
#ifndef NO_SYNC
      named = 0;
#endif
#ifdef LAPSE
      alarm = 0;
#endif
#ifndef PAUSE
      stop();
#endif
      skip }
  fi
}

/* No step depends on a node's number, so states that differ only in those are stored once. UNSORTED keeps
 * the numbers. */
hidden int key[NODES]; hidden int spare;
#define SWAP(array) spare = array[i]; array[i] = array[i - 1]; array[i - 1] = spare
#define SWAP_BITS(set) set = (HAS(set, i) == HAS(set, i - 1) -> set : set ^ (3 << (i - 1)))
inline sortNodes() {
  for (i : 0 .. NODES - 1) {
    key[i] = log[i] + 64 * limit[i] + (HAS(members, i) << 14) + (HAS(named, i) << 15) +
      (HAS(accepts, i) << 16) +
      (HAS(streaming, i) << 17) + (HAS(answered, i) << 18) + ((i == master) << 30);
#ifdef LOSS
    key[i] = key[i] + ((mark[i] & 127) << 19) + (lost[i] << 26)
#endif
#ifdef OTHER_ZONE
    key[i] = key[i] + (HAS(REMOTE(master), i) << 27)
#endif
  }
  i = 1;
  do
  :: i < NODES && key[i] > key[i - 1] ->
    SWAP(key); SWAP(log); SWAP(limit); SWAP(answer); SWAP(reported);
    SWAP_BITS(members); SWAP_BITS(named); SWAP_BITS(accepts); SWAP_BITS(streaming); SWAP_BITS(answered);
#ifdef LOSS
    SWAP(mark); SWAP(lost);
#endif
#ifdef CRASH
    SWAP(bound);
#endif
#ifdef OTHER_ZONE
    SWAP_BITS(zone);
#endif
    i = MAX(1, i - 1)
  :: i < NODES && key[i] <= key[i - 1] -> i++
  :: else -> break
  od;
#ifdef OTHER_ZONE
  zone = REMOTE(0);
#endif
  master = 0
}

/* Node 0 has the first grant. All nodes have the initial data. */
init {
  d_step {
    for (i : 0 .. NODES - 1) {
      log[i] = 1; limit[i] = POSITION(1); answer[i] = NONE;
#ifdef LOSS
      mark[i] = POSITION(1)
#endif
    }
    acknowledged = 1; start = POSITION(1); count = K; waitsFor = K
  }
  do
  :: atomic {
      if
      :: if :: node = 0 :: node = 1 :: node = 2 :: NODES > 3 -> node = 3 fi; nodeStep(node)
      :: masterStep()
      :: leaderStep()
#ifdef ZONES
      :: checkZones()
#endif
      fi;
      d_step {
        node = 0; update();
#ifndef UNSORTED
        sortNodes()
#endif
      } }
  od
}
