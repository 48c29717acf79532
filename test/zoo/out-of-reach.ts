/** The known-bad protocols whose bugs the default effort does not find from one line. Their reports name a scenario that does. */
export const bugsOutOfReach: readonly string[] = [
  'zoo/cache-tells-once',
  'zoo/no-checksum',
  'zoo/one-copy',
  'zoo/pbft-trusts-one-copy',
  'zoo/raft-changes-early',
  'zoo/raft-counts-learners',
  'zoo/raft-leads-unheard',
  'zoo/slow-cas',
  'zoo/traffic-retries-without-budget',
];
