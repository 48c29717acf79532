/** The known-bad protocols whose bugs the default effort does not find from one line. Their reports name a scenario that does. */
export const bugsOutOfReach: readonly string[] = [
  'zoo/cache-tells-once',
  'zoo/discovery-counts-from-arrival',
  'zoo/discovery-waits-for-news',
  'zoo/no-checksum',
  'zoo/one-copy',
  'zoo/pbft-believes-first-answer',
  'zoo/raft-changes-early',
  'zoo/raft-counts-learners',
  'zoo/raft-leads-unheard',
  'zoo/shards-split-while-locked',
  'zoo/slow-cas',
  'zoo/traffic-retries-without-budget',
];
