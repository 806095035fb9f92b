/* A suspended master (S1 to S5, S8, S9): a holder with its daemon, two guards and their children, a leader.
 * lease.pml checks the electors, so one leader stands for them. Any step may wait as long as it likes. */
#define LSOFT 1
#define LEND 2
#define CAP (LEND + 1)

mtype = { RUNNING, SUSPENDING, SUSPENDED, RESUMING };
mtype state = RUNNING;
bit ending; bit killed; bit frozen; bit address = 1;
bit promoting;  /* a promote in the epoch's tree has passed its check */
bit adding;     /* it is inside the system call that adds the address */
bit writing;    /* a process is inside a write, for as long as the disk stalls */
bit announced;  /* the cell says that another program may run: an archiver, a declared service, or koi exec */
bit foreign;    /* one does, so the write may have effects on other machines */
bit decided;    /* the daemon has seen a live lease, and is about to set RESUMING */
bit was_suspended;

/* UNIT: `frozen` is also the slice's state. systemd may start the unit at any time while it has a permit. */
bit unit_lives = 1; bit unit_active = 1; bit own_permit = 1; bit other_permit = 1;
bit read_only;  /* systemd cannot write the slice's cgroup.freeze */
bit slice_thawed;  /* by systemd, or by the removal */
bit fencing;    /* FENCE: it is committed */

byte age; byte silence; bit granted;
byte nonce; byte nonce_age;  /* 1: RENEW is in flight, 2: so is LEASE */

/* How far each guard and then its child is. `current`: the state has not changed since the guard read it. */
#define IDLE 0
#define READ 1
#define FORKED 2
#define JOINED 3
#define CHECKED 4
#define WRITTEN 5
#define DONE 6
byte at[2]; bit current[2]; bit thaws[2];

inline enter(next) { state = next; current[0] = 0; current[1] = 0 }
inline finish(a) { at[a] = IDLE; current[a] = 0; thaws[a] = 0 }
inline kill_child(b) { if :: at[b] >= JOINED -> finish(b) :: else fi }

#ifdef MUT_THAW_AFTER_THE_NEXT_GRANT
#define S4 true
#else
#define S4 (age <= LSOFT)
#endif
#define MAY_ACT(g) (current[g] && !ending && (!thaws[g] || S4))

#if defined(MUT_LATE_THAW)
#define S2_EMPTIES(g) thaws[g]
#elif defined(MUT_LATE_FREEZE)
#define S2_EMPTIES(g) !thaws[g]
#else
#define S2_EMPTIES(g) true
#endif

/* `frozen` and `killed` keep a process from its own code. The kernel reports them when its call has ended. */
#define AWAITED_CALL (adding || (announced && writing))
#if defined(MUT_PROMOTE_NOT_AWAITED)
#define S3_REPORTED !(announced && writing)
#elif defined(MUT_PROGRAM_NOT_AWAITED)
#define S3_REPORTED !adding
#else
#define S3_REPORTED !AWAITED_CALL
#endif

proctype Guard(byte g) {
  do
  :: d_step { !ending && age > LSOFT && (state == RUNNING || state == RESUMING) -> enter(SUSPENDING) }
  :: d_step { at[g] == IDLE && (state == SUSPENDING || state == RESUMING) ->
      at[g] = READ; current[g] = 1; thaws[g] = (state == RESUMING) }
#ifdef MUT_CHECK_BEFORE_JOINING
  :: d_step { at[g] == READ && MAY_ACT(g) -> kill_child(1 - g); at[g] = FORKED }
  :: d_step { at[g] == FORKED -> at[g] = CHECKED }
#else
  :: d_step { at[g] == READ -> if :: S2_EMPTIES(g) -> kill_child(1 - g) :: else fi; at[g] = FORKED }
  :: d_step { at[g] == FORKED -> at[g] = JOINED }
  :: d_step { at[g] == JOINED && MAY_ACT(g) -> at[g] = CHECKED }
#endif
  :: d_step { at[g] == CHECKED && thaws[g] -> frozen = 0; read_only = 0; at[g] = DONE }
  :: d_step { at[g] == CHECKED && !thaws[g] -> address = 0; at[g] = WRITTEN }
  /* S3: the freeze takes effect later, and the addresses are then removed again. */
  :: d_step { at[g] == WRITTEN && !frozen -> frozen = 1 }
#if defined(UNIT) && !defined(MUT_SLICE_WRITABLE)
  :: d_step { at[g] == WRITTEN && frozen && !read_only -> read_only = 1; slice_thawed = 0 }
#define S8_PROTECTED read_only
#else
#define S8_PROTECTED true
#endif
  :: d_step { at[g] == WRITTEN && frozen && S3_REPORTED && S8_PROTECTED ->
#ifndef MUT_ONE_REMOVAL
      address = 0;
#endif
      at[g] = DONE }
  :: d_step { at[g] == DONE && current[g] ->
      if :: thaws[g] -> enter(RUNNING) :: else -> enter(SUSPENDED); was_suspended = 1 fi; finish(g) }
  :: d_step { at[g] != IDLE -> finish(g) }  /* the guard or its child is killed */
  /* S3, S5: a cut, for any reason. */
  :: d_step { !ending -> ending = 1;
#ifdef MUT_THAW_BEFORE_THE_KILL
      frozen = 0
#endif
    }
  /* A cut that waits for a call is UNCONFIRMED, which lease.pml checks. */
  :: d_step { ending && !killed && !AWAITED_CALL -> kill_child(0); kill_child(1); killed = 1; address = 0 }
  od
}

proctype Daemon() {
  do
  :: d_step { nonce = 1; nonce_age = 0 }
  :: d_step { nonce == 2 -> age = (nonce_age < age -> nonce_age : age); nonce = 0; nonce_age = 0 }
  :: d_step { age <= LSOFT -> decided = 1 }
  :: d_step { decided && (state == SUSPENDING || state == SUSPENDED) -> decided = 0; enter(RESUMING) }
  :: d_step { state == RUNNING && age <= LSOFT && !ending -> promoting = 1 }
#ifdef CALLS
  :: d_step { promoting && !frozen && !killed -> promoting = 0; adding = 1 }
  :: d_step { adding -> adding = 0; address = 1 }
#else
  :: d_step { promoting && !frozen && !killed -> promoting = 0; address = 1 }
#endif
  od
}

proctype Service() {
  do
  :: d_step { !frozen && !killed -> writing = 1 }
  :: d_step { writing -> writing = 0 }
  :: d_step { !announced -> announced = 1 }
  :: d_step { announced && state == RUNNING && !ending -> foreign = 1 }
  od
}

/* systemd with Restart=, timers and an administrator, and the removal that follows a cut. */
proctype Systemd() {
  do
  :: d_step { !unit_lives && (unit_active || own_permit || other_permit) -> unit_lives = 1; unit_active = 1 }
  :: d_step { frozen && !read_only && !slice_thawed -> slice_thawed = 1 }
  :: d_step { !frozen && slice_thawed && !killed -> slice_thawed = 0 }
  :: d_step { killed && own_permit -> own_permit = 0;
#ifndef MUT_ONLY_ITS_OWN_PERMIT
      other_permit = 0
#endif
    }
  :: d_step { killed && !own_permit -> unit_lives = 0 }
  :: d_step { killed && !own_permit && !unit_lives -> unit_active = 0 }
#ifdef MUT_THAW_BEFORE_THE_STOP
  :: d_step { killed && !own_permit && !unit_lives -> slice_thawed = 1 }
#else
  :: d_step { killed && !own_permit && !unit_lives && !unit_active -> slice_thawed = 1 }
#endif
  od
}

#ifdef MUT_ANSWER_WHILE_FENCING
#define E7 true
#else
#define E7 !fencing
#endif
proctype Leader() {
  do
  :: d_step { nonce == 1 && !granted && E7 -> nonce = 2; silence = 0 }
#ifdef FENCE  /* the agent may take for ever, and the machine runs until then */
  :: d_step { silence > LEND -> fencing = 1 }
#else
  :: d_step { silence > LEND -> granted = 1 }
#endif
  od
}

#define OLDER(x) x = (x < CAP -> x + 1 : CAP)
/* S3: by Lend the suspension is confirmed or the cut is done, or time does not pass. */
#ifdef UNIT
#define CUT_DONE (killed && !unit_active && !own_permit && !other_permit)
#define UNIT_RUNS (unit_lives && (!frozen || slice_thawed))
#else
#define CUT_DONE killed
#define UNIT_RUNS false
#endif
proctype Clock() {
  do
  :: d_step { age < LEND || state == SUSPENDED || CUT_DONE ->
      OLDER(age); OLDER(silence); if :: nonce -> OLDER(nonce_age) :: else fi }
  od
}

#define RUNS (address || (!frozen && !killed) || (foreign && writing) || UNIT_RUNS)
proctype Invariant() {
  assert(!((granted || fencing) && RUNS));
  assert(!(state == RUNNING && frozen && !ending));
#ifdef REACH_RESUMED
  assert(!(was_suspended && state == RUNNING && address))
#endif
#ifdef REACH_STALLED
  assert(!(state == SUSPENDED && writing))
#endif
#ifdef REACH_REPLACED
  assert(!(granted && !killed))
#endif
}

init {
  atomic {
    run Guard(0); run Daemon(); run Leader(); run Clock(); run Invariant();
#ifdef CALLS  /* system calls take time; the races between two guards are left to the other scope */
    run Service()
#elif defined(UNIT)
    run Systemd()
#else
    run Guard(1)
#endif
  }
}
