/* The rules of replicas.pml that can be broken, each beside its mutants. */

/* D1. */
#if defined(MUT_EARLIER_ANSWER_COUNTS) || defined(MUT_RECALL_ANSWER_COUNTS)
#define D1_FORGET_AT_GRANT false
#else
#define D1_FORGET_AT_GRANT true
#endif
#ifdef MUT_ANSWERS_WHILE_STREAMING
#define D1_DETACH(x) skip
#else
#define D1_DETACH(x) REMOVE(streaming, x)
#endif
#ifdef MUT_FOLLOWS_AFTER_ITS_ANSWER
#define D1_MAY_FOLLOW(x) true
#else
#define D1_MAY_FOLLOW(x) !HAS(answered, x)
#endif
#ifdef MUT_MASTER_ANSWERS_BEFORE_DEMOTION
#define D1_DEMOTE skip
#else
#define D1_DEMOTE stop()
#endif

/* D2. */
#ifdef MUT_ONE_ANSWER_FEWER
#define D2_QUORUM (SIZE(members) - k - 1)
#else
#define D2_QUORUM (SIZE(members) - k)
#endif
#ifdef MUT_ANY_REPLICA_COUNTS
#define D2_COUNTED usable
#else
#define D2_COUNTED (usable & members)
#endif
#ifdef MUT_CANDIDATE_BELOW_THRESHOLD
#define D2_REACHES(x) (threshold != NONE)
#else
#define D2_REACHES(x) (answer[x] >= threshold)
#endif
#ifdef MUT_PROMOTES_WITHOUT_A_CHECK
#define D2_STILL_THERE true
#else
#define D2_STILL_THERE (SHOWN(master) >= start)
#endif

/* D3. */
#ifdef MUT_DIVERGED_COUNTS
#define D3_IN_HISTORY(x) true
#else
#define D3_IN_HISTORY(x) (answer[x] <= limit[x])
#endif
#ifdef MUT_ONLY_THE_LATEST_START
#define D3_LIMIT(x) start
#else
#define D3_LIMIT(x) MIN(limit[x], start)
#endif
#ifdef MUT_LINEAGE_BEFORE_THE_REWIND
#define D3_HAS_FOLLOWED(x) (x != master && promoted)
#else
#define D3_HAS_FOLLOWED(x) HAS(streaming, x)
#endif
#ifdef MUT_WIPED_COUNTS
#define D3_INTACT(x) true
#else
#define D3_INTACT(x) !WIPED(x)
#endif
#ifdef MUT_OLD_MARK_SUFFICES
#define D3_NOTE_LOSS(x) skip
#else
#define D3_NOTE_LOSS(x) lost[x] = WIPED(x)
#endif
#ifdef MUT_NO_MARK_BEFORE_FOLLOW
#define D3_RAISE_MARK(x) skip
#else
#define D3_RAISE_MARK(x) mark[x] = MAX(mark[x], POSITION(log[x]))
#endif
#ifdef MUT_MASTER_BEHIND_COUNTS
#define D3_MASTER_NEEDS start
#else
#define D3_MASTER_NEEDS MAX(start, highest)
#endif
#if defined(MUT_BOUND_KEEPS_K) || defined(MUT_SHORT_MASTER_KEEPS_K)
#define D3_LOWERS_K(x) false
#elif defined(NO_SYNC)
#define D3_LOWERS_K(x) (x != master && (answer[master] == NONE || answer[master] < answer[x]))
#else
#define D3_LOWERS_K(x) (answer[master] < answer[x])
#endif
#ifdef MUT_FOLLOW_LOWERS_THE_MARK
#define D3_MARK_AFTER_FOLLOW(x) mark[x] = MIN(mark[x], limit[x])
#else
#define D3_MARK_AFTER_FOLLOW(x) skip
#endif
/* A lower bound must rank above a standby at the same position, as it does in the Redis template. */
#ifdef MUT_BOUND_TIES
#define D3_BOUND(entries) POSITION(entries)
#else
#define D3_BOUND(entries) (POSITION(entries) + 1)
#endif

/* D4. */
#if defined(MUT_MEMBER_ADDED_LAST)
#define D4_MEMBERS members
#elif defined(MUT_MEMBER_LEAVES_AT_ONCE)
#define D4_MEMBERS (named | BIT(master))
#else
#define D4_MEMBERS (members | named)
#endif
#if defined(MUT_K_LOWERED_LAST)
#define D4_K MIN(k, SIZE(named))
#elif defined(MUT_K_RISES_AT_ONCE)
#define D4_K MIN(count, SIZE(named))
#else
#define D4_K MIN(k, MIN(count, SIZE(named)))
#endif
#ifdef MUT_GRANT_DROPS_MEMBERS
#define D4_MEMBERS_OF_GRANT (named | BIT(master))
#else
#define D4_MEMBERS_OF_GRANT (members | named | BIT(master))
#endif
#ifdef MUT_NUMBER_NOT_COMPARED
#define D4_RENUMBER skip
#else
#define D4_RENUMBER applied = 0; appliedSent = 0
#endif
#ifdef MUT_POSITION_READ_BEFORE_SYNC
byte readEarly;
#define D4_BEFORE_SYNC readEarly = POSITION(log[master])
#define D4_AFTER_SYNC readEarly
#else
#define D4_BEFORE_SYNC skip
#define D4_AFTER_SYNC POSITION(log[master])
#endif
#ifdef MUT_STANDBYS_NOT_AWAITED
#define D4_CAUGHT_UP(x) true
#else
#define D4_CAUGHT_UP(x) (reported[x] >= applied)
#endif
#ifdef MUT_STANDBY_OF_AN_EARLIER_EPOCH
#define D4_USABLE(x) (x != master)
#else
#define D4_USABLE(x) USABLE(x)
#endif
#ifdef MUT_CHANGE_OF_AN_EARLIER_EPOCH
#define UNSORTED
byte lateMembers; byte lateK;
#define D4_PROPOSE_LATE lateMembers = members; lateK = k
#else
#define D4_PROPOSE_LATE skip
#endif
#ifdef MUT_FOLLOWS_BEFORE_IT_IS_A_MEMBER
#define D4_MAY_FOLLOW(x) true
#elif defined(NO_SYNC)
#define D4_MAY_FOLLOW(x) HAS(named, x)
#else
#define D4_MAY_FOLLOW(x) true
#endif

/* D6. */
#ifdef LIMIT_WINDOW
#define D6_COVERED true
#else
#define D6_COVERED covered
#endif
#ifdef MUT_LAPSE_LOWERS_K_BY_ONE
#define D6_K (k - 1)
#else
#define D6_K 0
#endif
#ifdef MUT_K_RISES_WHILE_UNPROTECTED
#define D6_PROTECTED true
#define D6_REPORTS_APPLIED true
#else
#define D6_PROTECTED !alarm
#define D6_REPORTS_APPLIED !UNPROTECTED
#endif
#ifdef MUT_REPAIR_ENDS_THE_REPORT
#define D6_CONFIRMED true
#else
#define D6_CONFIRMED (HOLDERS(exposed) >= waitsFor)
#endif
/* The commit of k = 0 has a new number, because a new leader may have a report from before the lapse. */
#ifdef MUT_LAPSE_KEEPS_THE_NUMBER
#define D6_RENUMBER skip
#else
#define D6_RENUMBER D4_RENUMBER
#endif

/* D11. The mutant keeps the answers from before a grant until its promotion is committed. */
#ifdef MUT_RECALL_ANSWER_COUNTS
#define D11_FORGET_AT_PROMOTION true
#else
#define D11_FORGET_AT_PROMOTION false
#endif
