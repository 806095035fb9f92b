/* Zones (Z1 to Z4), as a part of replicas.pml. replicas.md comes first.
 *
 * Labels only choose the assignment (Z2). Wrong and changing labels can choose any, so without OTHER_ZONE
 * the leader's choice stays free. With OTHER_ZONE, two nodes are in each of two zones, their labels are
 * right, and Z1 and Z4 choose. */
#define PREFER 1
#define REQUIRE 2

/* Events for REACH. */
#define ZONE_FAILOVER 11        /* a grant without any answer from the last master's zone */
#define Z3_HOLDS 12
#define ADMITS_A_LOCAL_STANDBY 13

#ifdef OTHER_ZONE
byte zone = 12;                 /* the nodes of one of the two */
#define REMOTE(x) (HAS(zone, x) -> ALL & ~zone : zone)

#ifdef MUT_GRANT_INHERITS_THE_STANDBYS
#define Z1_STANDBYS(x) (held -> REMOTE(x) : members)
#else
#define Z1_STANDBYS(x) REMOTE(x)
#endif
#ifdef MUT_REQUIRE_DOES_NOT_BLOCK
#define Z4_COUNT MIN(K, SIZE(nextNamed))
#else
#define Z4_COUNT K
#endif

/* The leader takes any nodes for working standbys. */
inline chooseByZone(x) {
  pickStandbys(nextNamed, x);
#if OTHER_ZONE == REQUIRE
  d_step { nextNamed = nextNamed & Z1_STANDBYS(x); nextCount = Z4_COUNT }
#else
  d_step {
    part = nextNamed & Z1_STANDBYS(x);
    nextNamed = (SIZE(part) >= K -> part : nextNamed);
    SAW(ADMITS_A_LOCAL_STANDBY, !WITHIN(nextNamed, members | REMOTE(x)) && k > 0 && acknowledged > 1)
  }
  /* The count rises only as standbys catch up. */
  if :: nextCount = 0 :: nextNamed != 0 -> nextCount = 1 :: K > 1 && SIZE(nextNamed) > 1 -> nextCount = 2 fi
#endif
}
#endif

#ifdef MUT_LABELS_PROVE_A_GRANT
/* The highest answer is taken to suffice once two members with another label than the master's have
 * answered. */
inline proveByLabels(x) {
  pickStandbys(nextNamed, master);
  d_step {
    survey();
    choice = choice || (k > 0 && SIZE(nextNamed) == 2 && WITHIN(nextNamed, usable & members) &&
      HAS(usable, x) && answer[x] == highest);
    nextNamed = 0
  }
}
#endif

/* Z3: outside the master's zone, all but k members are usable standbys and candidates. So at most k are
 * inside it. */
#ifdef MUT_Z3_READS_THE_ASSIGNMENT
#define Z3_NEEDED (SIZE(named) + 1 - k)
#elif defined(MUT_Z3_READS_THE_COUNT)
#define Z3_NEEDED (SIZE(members) - count)
#else
#define Z3_NEEDED (SIZE(members) - k)
#endif
#ifdef MUT_Z3_COUNTS_A_JOINING_STANDBY
#define Z3_USABLE(x) HAS(streaming, x)
#else
#define Z3_USABLE(x) USABLE(x)
#endif
#ifdef MUT_Z3_ONE_CANDIDATE_SUFFICES
#define Z3_CANDIDATES ((standbys & candidates) != 0)
#else
#define Z3_CANDIDATES (SIZE(standbys & candidates) >= Z3_NEEDED)
#endif

hidden byte outside; hidden byte standbys; hidden byte candidates; hidden byte eligible;
#define IS_STANDBY(x, among) ((HAS(among, x) && Z3_USABLE(x)) << x)
#define IS_ELIGIBLE(x, unused) (ELIGIBLE(x) << x)
#define HAS_COPY(x, entries) (HAS(REMOTE(master), x) && WITHIN(entries, log[x]))

/* This step changes nothing. */
inline checkZones() {
  d_step { held && promoted && acting ->
#if OTHER_ZONE == REQUIRE
    /* Z1 and Z4: a write that this master acknowledges is in the other zone. */
    for (i : 1 .. ENTRIES) {
      part = FIRST(i + 1, log[master]);
      assert(part == 1 || HOLDERS(part) < waitsFor || SUM(HAS_COPY, part) > 0)
    }
#endif
    /* Z3: for each zone that the master could be in, and each set of candidates, the other nodes' answers
     * allow a grant. */
    for (outside : 1 .. ALL) {
      standbys = SUM(IS_STANDBY, outside & members);
      if
      :: !HAS(outside, master) && standbys != 0 && SIZE(standbys) >= Z3_NEEDED ->
        for (i : 0 .. NODES - 1) { answer[i] = (HAS(outside, i) -> SHOWN(i) : NONE) }
        survey();
        eligible = SUM(IS_ELIGIBLE, 0);
        for (candidates : 1 .. ALL) { assert(!Z3_CANDIDATES || (eligible & candidates) != 0) }
#ifdef OTHER_ZONE
        SAW(Z3_HOLDS, outside == REMOTE(master) && standbys == outside);
#endif
        forgetAnswers(true)
      :: else
      fi
    }
    skip }
}
