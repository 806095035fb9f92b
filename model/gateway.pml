/* P9, P10: two machines with `tiebreak gateway`, one group and its address. A tick is one round of duplicate
 * address probes. pairs.md has the rules, and says what stands for what. */
#ifndef LEND
#define LEND 2
#endif
#define SLOW 1                      /* drift and rounding, as in sizes.pml */
#define FAST 1
#define W (LEND + SLOW + FAST)
#define PROBES 2                    /* in a round; one of them or its answer may be lost */
#define PEER (1 - i)

/* The network, which changes between ticks. koi's own port may be blocked at any time. */
bit reaches[2];                     /* the gateway */
bit lost[2];
bit linked;                         /* the nodes hear each other's ARP, whoever reaches the gateway */
/* The assumption: two nodes that reach the gateway hear each other's ARP. */
#ifdef LIMIT_BOTH_REACH_THE_GATEWAY_AND_ARE_DEAF
#define ARP_ARRIVES false
#else
#define ARP_ARRIVES (linked || (reaches[0] && reaches[1]))
#endif

/* The holder. */
bit held[2];
byte t0[2];                         /* since the last answered request was sent */
bit address[2];
bit settled[2];                     /* the address was up when this round began */

/* The elector (B1). */
byte confirmed[2];                  /* since it last confirmed the peer, or started */

/* The candidate. */
byte probes[2];                     /* of this round, each with a reply of the gateway */
byte quiet[2];                      /* whole rounds in which no probe was answered */
bit answered[2];                    /* its last probe was */

#ifdef MUT_ONE_UNANSWERED_PROBE
#define ON_ANSWER(x) answered[x] = 1
#else
#define ON_ANSWER(x) begin_again(x)
#endif
#ifdef MUT_NOBODY_YIELDS
#define YIELDS(x) false
#else
#define YIELDS(x) (x == 1)
#endif
#if defined(MUT_RENEWED_WITHOUT_THE_ADDRESS)
#define GATEWAY_RENEWS true
#elif defined(MUT_RENEWED_BEFORE_A_ROUND_OF_PROBES)
#define GATEWAY_RENEWS address[i]
#else
#define GATEWAY_RENEWS settled[i]
#endif
#ifdef MUT_PROBES_WITHOUT_THE_GATEWAY
#define GATEWAY_REPLIES true
#else
#define GATEWAY_REPLIES reaches[i]
#endif
#ifdef MUT_PEER_THAT_LEFT_NEED_NOT_REPLY
#define PEER_REPLIES (ARP_ARRIVES || !held[PEER])
#else
#define PEER_REPLIES ARP_ARRIVES
#endif
#ifdef MUT_CONFIRMATION_FORGOTTEN
#define PROMISE_ENDED(x) true
#else
#define PROMISE_ENDED(x) (confirmed[x] > W - FAST)
#endif
#ifdef MUT_PROBES_FOR_LEND
#define PROBED_FOR_W (quiet[i] >= LEND)
#else
#define PROBED_FOR_W (quiet[i] > W - FAST)
#endif
/* R2: the first lease counts from the last round of probes, which is over when the grant is made. */
#ifdef MUT_LEASE_FROM_THE_GRANT
#define AGE_AT_THE_GRANT 0
#else
#define AGE_AT_THE_GRANT 1
#endif

/* With REACH the assertion is to be violated. 1: a node without its peer follows an earlier master.
 * 2: a master outlasts W on the gateway's replies alone. */
#ifndef REACH
#define REACH 0
#endif
bit had[2];                         /* REACH 1: the address */
bit alone[2];                       /* REACH 1: its grant was made without the peer */

inline begin_again(x) { quiet[x] = 0; probes[x] = 0; answered[x] = 0 }
inline end_lease(x) { held[x] = 0; t0[x] = 0; address[x] = 0; settled[x] = 0; alone[x] = 0 }

proctype Node(byte i) {
  do
  /* B1. The peer confirms a grant or a renewal while it holds nothing itself. */
  :: d_step { !held[PEER] && PROMISE_ENDED(i) ->
      confirmed[PEER] = 0; held[i] = 1; t0[i] = 0 }
  /* P9 */
  :: d_step { held[i] && (reaches[i] || PEER_REPLIES) && GATEWAY_RENEWS -> t0[i] = 0;
      assert(!(REACH == 2 && confirmed[PEER] == W && address[i])) }
  /* P10. A holder goes on probing, and so renews its lease, until it has added the address. */
  :: d_step { !address[i] && GATEWAY_REPLIES && probes[i] < PROBES ->
      probes[i]++; answered[i] = 0;
      if :: ARP_ARRIVES && YIELDS(PEER) -> begin_again(PEER) :: else fi;
      if :: ARP_ARRIVES && address[PEER] -> ON_ANSWER(i) :: else fi }
  :: d_step { !address[i] && GATEWAY_REPLIES && probes[i] < PROBES && !lost[i] ->
      probes[i]++; answered[i] = 0; lost[i] = 1 }
  :: d_step { !address[i] && GATEWAY_REPLIES && PROBED_FOR_W && !answered[i] && PROMISE_ENDED(i) ->
      held[i] = 1; t0[i] = AGE_AT_THE_GRANT; alone[i] = (REACH == 1) }
  /* The invariant. The address is added first and removed last, so it stands for the whole group. */
  :: d_step { held[i] && !address[i] ->
      assert(!address[PEER]); assert(!(alone[i] && had[PEER])); address[i] = 1; had[i] = (REACH == 1);
      begin_again(i) }
  :: d_step { held[i] -> end_lease(i) }
  /* A restart, after which R7 has cleaned up. */
  :: d_step { end_lease(i); begin_again(i); confirmed[i] = 0 }
  od
}

inline tick(x) {
  t0[x] = t0[x] + held[x];
  settled[x] = address[x];
  confirmed[x] = (confirmed[x] < W -> confirmed[x] + 1 : W);
  quiet[x] = (probes[x] < PROBES -> 0 : (quiet[x] < W -> quiet[x] + 1 : W));
  probes[x] = 0;
  lost[x] = 0
}

#define EITHER(x) if :: x = 0 :: x = 1 fi

/* G3: by Lend of a clock that is SLOW a lease has ended, or time does not pass. */
proctype Clock() {
  do
  :: atomic { t0[0] < LEND + SLOW && t0[1] < LEND + SLOW ->
      d_step { tick(0); tick(1) }; EITHER(reaches[0]); EITHER(reaches[1]); EITHER(linked) }
  od
}

init { atomic { run Node(0); run Node(1); run Clock() } }
