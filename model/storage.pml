/* A fence by SCSI reservation (E13, R9): one group, two runners and their disk. README.md comes first.
 * Elections and rounds are left to lease.pml: a renewal and a commit are one step here. */
#define EPOCHS 3
#define LSOFT 1
#define LEND 2
#define CAP (LEND + 1)
#define NOBODY 2

byte ep = 1; byte holder = 0;   /* committed */
bit fencing; bit unc;           /* committed of this epoch: E7, and UNCONFIRMED */
byte silent;                    /* leader: since the last answered renewal, or since its election */
byte success;                   /* leader: the epoch that was being fenced when a successful fence began */

byte cur[2]; byte dead[2]; byte t0[2];
bit prom[2];                    /* it has the address, and data that it may write at any time */
bit paused[2];                  /* its clock has missed time during this epoch */
bit registering[2];
byte fence[2];                  /* its fence of the other runs, begun for this epoch. It may be late */

bit key[2]; bit reserved;       /* the disk */

#ifdef MUT_REGISTERS_WHILE_PROMOTED
#define R9_IDLE(r) true
#else
#define R9_IDLE(r) cur[r] == 0
#endif
#ifdef MUT_PROMOTES_WHILE_REGISTERING
#define R9_DONE(r) true
#else
#define R9_DONE(r) !registering[r]
#endif
/* fence_scsi 4.16 registers the fencing node's own key first. */
#ifdef MUT_FENCE_REGISTERS
#define E13_OWN_KEY(r) key[r] = 1
#else
#define E13_OWN_KEY(r) skip
#endif
/* fence_scsi reports "already off" for a key that is absent. */
#ifdef MUT_RESERVATION_NOT_VERIFIED
#define E13_RESERVED true
#else
#define E13_RESERVED reserved
#endif
#ifdef MUT_EARLIER_SUCCESS_COUNTS
#define E13_SUCCESS success != 0
#else
#define E13_SUCCESS success == ep
#endif
#ifdef MUT_LEASE_NOT_AWAITED
#define E13_WAITED true
#else
#define E13_WAITED silent > LEND
#endif
#ifdef MUT_UNCONFIRMED_ENDED
#define E13_CONFIRMED true
#else
#define E13_CONFIRMED !unc
#endif

inline vacate() { holder = NOBODY; fencing = 0; unc = 0 }

#ifdef REACH
bit wasFenced[2];
#define SAY_FENCED wasFenced[holder] = wasFenced[holder] || (prom[holder] && !key[holder])
#define REACHED(r) assert(!(wasFenced[r] && key[r]))
#else
#define SAY_FENCED skip
#define REACHED(r) skip
#endif

proctype Runner(byte r) {
  do
  :: d_step { holder == NOBODY && ep < EPOCHS -> ep++; holder = r; silent = 0 }
  /* Its evidence of a registration may be old, so the key is no condition. */
  :: d_step { holder == r && cur[r] == 0 && ep > dead[r] && R9_DONE(r) -> cur[r] = ep; t0[r] = CAP }
  :: d_step { holder == r && cur[r] == ep && !fencing -> t0[r] = 0; silent = 0 }
  /* First invariant: only a pause leaves the address on two nodes. */
  :: d_step { cur[r] != 0 && !prom[r] && t0[r] <= LSOFT ->
      prom[r] = 1; assert(!prom[1 - r] || paused[0] || paused[1]); REACHED(r) }
  /* Second invariant: no write of an epoch that has ended reaches the disk. */
  :: d_step { prom[r] && (key[r] || !reserved) -> assert(holder == r && cur[r] == ep) }
  :: d_step { prom[r] && !paused[r] -> paused[r] = 1 }
  :: d_step { prom[r] && holder == r && cur[r] == ep && !unc -> unc = 1 }
  :: d_step { cur[r] != 0 -> prom[r] = 0; paused[r] = 0; dead[r] = cur[r]; cur[r] = 0; t0[r] = CAP }
  :: d_step { holder == r && dead[r] == ep -> vacate() }
  :: d_step { !registering[r] && R9_IDLE(r) -> registering[r] = 1 }
  :: d_step { registering[r] -> registering[r] = 0; key[r] = 1; reserved = 1 }
  /* The fence: only a registered node can preempt, and the disk is read afterwards. */
  :: d_step { fencing && holder == 1 - r && fence[r] == 0 -> fence[r] = ep }
  :: d_step { fence[r] != 0 -> E13_OWN_KEY(r); key[1 - r] = key[1 - r] && !key[r] }
  :: d_step { fence[r] != 0 && !key[1 - r] && E13_RESERVED -> success = fence[r]; fence[r] = 0 }
  :: d_step { fence[r] != 0 -> fence[r] = 0 }
  od
}

#define OLDER(x) x = (x < CAP -> x + 1 : CAP)
/* G3: the guards end what is promoted by Lend, unless they are paused or report that they cannot. */
#define ENDS(r) (!prom[r] || t0[r] < LEND || paused[r] || (unc && holder == r))

proctype Cluster() {
  do
  :: d_step { holder != NOBODY && !fencing -> fencing = 1 }
  :: d_step { fencing && E13_SUCCESS && E13_WAITED && E13_CONFIRMED -> SAY_FENCED; vacate() }
  :: d_step { silent = 0; success = 0 }   /* a new leader */
#ifdef LIMIT_DISK_FORGETS
  :: d_step { key[0] = 0; key[1] = 0; reserved = 0 }
#endif
  :: d_step { ENDS(0) && ENDS(1) ->
      OLDER(silent);
      if :: !paused[0] -> OLDER(t0[0]) :: else fi;
      if :: !paused[1] -> OLDER(t0[1]) :: else fi }
  od
}

init {
  d_step { t0[0] = CAP; t0[1] = CAP }
  atomic { run Runner(0); run Runner(1); run Cluster() }
}
