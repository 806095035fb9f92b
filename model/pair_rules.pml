/* Each rule of pair.pml that can be broken, beside its mutants. SELF is node i. */

/* P1: a token counts from a reply that acknowledges the latest configuration, so tokens only get newer. */
#ifdef MUT_TOKEN_FROM_AN_OLD_REPLY
#define FRESH_REPLY true
#else
#define FRESH_REPLY HAS(m.last, LATEST.since)
#endif

/* P1 */
#ifdef MUT_THIRD_JOINS_WITH_A_TIEBREAK
#define THIRD_MAY_JOIN true
#else
#define THIRD_MAY_JOIN (LATEST.tiebreak == NONE)
#endif

/* P1: only both nodes change `tiebreak`, so continuing alone takes back a change that is not committed. */
#ifdef MUT_TIEBREAK_CHANGED_ALONE
#define TIEBREAK_WHEN_ALONE LATEST.tiebreak
#else
#define TIEBREAK_WHEN_ALONE COMMITTED.tiebreak
#endif

/* P2 */
#define OWN_COMMIT(x) (entry[node[x].commit].store == node[x].store && \
  entry[node[x].commit].term == node[x].term)
#ifdef MUT_ALONE_BEFORE_THE_FIRST_COMMIT
#define ALONE(x) (entry[node[x].last].tiebreak != NONE)
#else
#define ALONE(x) (OWN_COMMIT(x) && entry[node[x].commit].tiebreak != NONE)
#endif

/* P3 */
#define MAY_REMOVE (SELF.role == LEADER && ALONE(i) && IN(LATEST.voters, PEER) && ROOM)
#ifdef MUT_SILENCE_BEFORE_MANUAL_IS_COMMITTED
#define SILENCE_SUFFICES (LATEST.tiebreak == MANUAL)
#else
#define SILENCE_SUFFICES (LATEST.tiebreak == MANUAL && COMMITTED.tiebreak == MANUAL)
#endif
#ifdef MUT_REQUEST_WITH_AN_OLD_TOKEN
#define NAMES_THE_TOKEN true
#else
#define NAMES_THE_TOKEN (TOKEN_IN(SELF.last, PEER) == m.value)
#endif

/* P3: a stopping node has no token. */
#define TOKEN(x) (node[x].stopping -> 0 : node[x].starts)
#ifdef MUT_DISCARDED_TOKEN_RECORDED
#define REPORTED_TOKEN SELF.starts
#else
#define REPORTED_TOKEN TOKEN(i)
#endif

/* P4 */
#if defined(MUT_TAKEOVER_WITHOUT_THE_TOKEN)
#define HOLDS_ITS_TOKEN true
#elif defined(MUT_DISCARDED_TOKEN_USED)
#define HOLDS_ITS_TOKEN (TOKEN_IN(SELF.last, i) == SELF.starts)
#else
#define HOLDS_ITS_TOKEN (TOKEN(i) && TOKEN_IN(SELF.last, i) == TOKEN(i))
#endif
#ifdef MUT_TAKEOVER_BEFORE_THE_COMMIT
#define COMPLETE (LATEST.tiebreak == FENCE && HOLDS_ITS_TOKEN)
#else
#define COMPLETE (LATEST.tiebreak == FENCE && HOLDS_ITS_TOKEN && HAS(SELF.commit, LATEST.since))
#endif

/* P5 */
#ifdef MUT_PEER_ANSWERED_DURING_A_FENCE
#define IGNORES_PEER false
#else
#define IGNORES_PEER (SELF.agent != 0)
#endif
#ifdef MUT_AGENT_SUCCEEDS_EARLY
#define POWER_IS_OFF true
#else
#define POWER_IS_OFF (!node[PEER].up)
#endif

/* P6 */
#ifdef MUT_START_TRUSTS_ITS_LOG
#define MAY_BEGIN true
#else
#define MAY_BEGIN (SELF.answered || LATEST.tiebreak == NONE)
#endif

/* P7: node 0 begins even generations and node 1 odd ones, above all that it has known. */
#ifdef MUT_SAME_GENERATIONS
#define NEXT_GENERATION (SELF.generation + 1)
#else
#define NEXT_GENERATION (SELF.generation + 2 - (SELF.generation + i) % 2)
#endif
#ifdef MUT_REJOIN_FORGETS_THE_GENERATION
#define GENERATION_AFTER_REJOIN(joined) joined
#else
#define GENERATION_AFTER_REJOIN(joined) (joined > SELF.generation -> joined : SELF.generation)
#endif
