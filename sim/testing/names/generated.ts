/** The built-in names and their options. `npm run docs` generates this file from the catalogue. */

type None = Record<string, never>;

export interface OptionsByProtocol {
  raft: {
    consistency?: 'strong' | 'causal' | 'eventual';
    maxAge?: string;
    reads?: 'confirmed' | 'leased';
    driftPpm?: number;
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
  };
  pbft: {
    viewTimeout?: string;
    viewTimeoutMax?: string;
    statusInterval?: string;
    checkpointInterval?: number;
    sessionsMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
  };
  'replication/primary-secondary': {
    consistency?: 'custom' | 'strong' | 'causal' | 'eventual' | 'one';
    mode?: 'synchronous' | 'in-sync' | 'semi-synchronous' | 'asynchronous';
    acknowledgements?: number;
    reads?: 'confirmed' | 'leased' | 'any';
    heartbeatInterval?: string;
    failoverTimeout?: string;
    failover?: 'automatic' | 'manual';
    driftPpm?: number;
    compress?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
  };
  'replication/leaderless': {
    consistency?: 'custom' | 'strong' | 'quorum' | 'local-quorum' | 'each-quorum' | 'eventual' | 'one';
    replicas?: number;
    regions?: number;
    readLevel?: 'one' | 'quorum' | 'all' | 'local-quorum' | 'each-quorum';
    readReplicas?: number;
    writeLevel?: 'one' | 'quorum' | 'all' | 'local-quorum' | 'each-quorum';
    writeReplicas?: number;
    conflict?: 'last-write-wins' | 'first-write-wins' | 'siblings';
    timestamps?: 'logical' | 'wall-clock';
    writeBack?: boolean;
    readRepair?: boolean;
    hintedHandoff?: boolean;
    sloppyQuorum?: boolean;
    antiEntropy?: boolean;
    antiEntropyInterval?: string;
    handoffInterval?: string;
    tombstoneGrace?: string;
    callTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    compactionRecords?: number;
  };
  'replication/multi-primary': {
    conflict?: 'last-write-wins' | 'first-write-wins' | 'siblings';
    send?: 'deltas' | 'states';
    exchangeInterval?: string;
    exchangeTimeout?: string;
    compress?: boolean;
    attemptTimeout?: string;
    requestTimeout?: string;
    compactionRecords?: number;
  };
  'replication/cap': {
    strategy?: 'cp' | 'ap' | 'ca';
    availableMin?: number;
    tooFew?: 'refuse' | 'wait' | 'read-only' | 'stale';
    detection?: 'heartbeat' | 'ping' | 'gossip';
    heartbeatInterval?: string;
    heartbeatsMissed?: number;
    conflict?: 'last-write-wins' | 'first-write-wins' | 'siblings';
    attemptTimeout?: string;
    requestTimeout?: string;
  };
  'placement/ring': {
    points?: number;
    shares?: 'equal' | 'numbered';
    viewInterval?: string;
    callTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    compactionRecords?: number;
  };
  'placement/rendezvous': {
    shares?: 'equal' | 'numbered';
    viewInterval?: string;
    callTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    compactionRecords?: number;
  };
  caching: {
    strategy?: 'cache-aside' | 'read-through' | 'write-through';
    invalidation?: 'none' | 'writers' | 'feed';
    ttl?: string;
    size?: number;
    sessionKeys?: number;
    copies?: number;
    shares?: 'equal' | 'numbered';
    points?: number;
    leaseTtl?: string;
    leaseWait?: string;
    feedInterval?: string;
    viewInterval?: string;
    storeTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
  };
  'gossip/map': {
    mode?: 'push' | 'pull' | 'push-pull';
    interval?: string;
    fanout?: number;
    antiEntropy?: number;
    rumours?: number;
    tombstoneLifetime?: string;
    durable?: boolean;
    exchangeTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    compactionRecords?: number;
  };
  'transactions/two-phase-commit': {
    voteTimeout?: string;
    retryInterval?: string;
    inquiryTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    accounts?: number;
    openingBalance?: number;
  };
  'transactions/three-phase-commit': OptionsByProtocol['transactions/two-phase-commit'];
  'transactions/tcc': {
    voteTimeout?: string;
    retryInterval?: string;
    inquiryTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    accounts?: number;
    openingBalance?: number;
    reservationTtl?: string;
  };
  'transactions/saga': {
    stepTimeout?: string;
    attempts?: number;
    backoff?: string;
    compensationAttempts?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    items?: number;
  };
  'transactions/order': {
    stepTimeout?: string;
    attempts?: number;
    backoff?: string;
    compensationAttempts?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    products?: number;
    stock?: number;
    price?: number;
    customers?: number;
    openingBalance?: number;
    lockTimeout?: string;
    reservationTtl?: string;
  };
  'transactions/order-2pc': {
    voteTimeout?: string;
    retryInterval?: string;
    inquiryTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    products?: number;
    stock?: number;
    price?: number;
    customers?: number;
    openingBalance?: number;
    lockTimeout?: string;
  };
  'transactions/order-tcc': {
    voteTimeout?: string;
    retryInterval?: string;
    inquiryTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    products?: number;
    stock?: number;
    price?: number;
    customers?: number;
    openingBalance?: number;
    lockTimeout?: string;
    reservationTtl?: string;
  };
  'transactions/order-naive': {
    stepTimeout?: string;
    attempts?: number;
    backoff?: string;
    compensationAttempts?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    products?: number;
    stock?: number;
    price?: number;
    customers?: number;
    openingBalance?: number;
    lockTimeout?: string;
  };
  'transactions/shop': {
    stepTimeout?: string;
    attempts?: number;
    backoff?: string;
    compensationAttempts?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    outcomesKept?: number;
    compactionRecords?: number;
    products?: number;
    stock?: number;
    price?: number;
    customers?: number;
    openingBalance?: number;
    lockTimeout?: string;
    reservationTtl?: string;
    cacheTtl?: string;
  };
  'events/log': {
    partitions?: number;
    eventsKept?: number;
    delivery?: 'at-most-once' | 'at-least-once';
    pollEventsMax?: number;
    sessionTimeout?: string;
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
  };
  'events/shipping': {
    partitions?: number;
    eventsKept?: number;
    pollEventsMax?: number;
    sessionTimeout?: string;
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
    pollInterval?: string;
    rejectionsMax?: number;
  };
  shards: {
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
    groups?: number;
    replicas?: number;
    keys?: 'hash' | 'range';
    shards?: number;
    groupTimeout?: string;
    lockTimeout?: string;
  };
  'traffic/service': {
    workTime?: string;
    workers?: number;
    waitingMax?: number;
    deadlines?: boolean;
    balancing?:
      | 'round-robin'
      | 'random'
      | 'weighted'
      | 'least-connections'
      | 'two-choices'
      | 'consistent-hash';
    unhealthyAfter?: number;
    restTime?: string;
    requestTimeout?: string;
    attemptTimeout?: string;
    attempts?: number;
    pauseMin?: string;
    pauseMax?: string;
    retryBudget?: number;
    breakerFailures?: number;
    breakerTime?: string;
    hedgeAfter?: string;
    rateLimit?: number;
    sharedLimit?: boolean;
  };
  coordination: {
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
    historyMax?: number;
    sessionTtl?: string;
    driftPpm?: number;
  };
  'locks/single-node': {
    ttl?: string;
    ttlMax?: string;
    driftPpm?: number;
    acquireTimeout?: string;
    retryCount?: number;
    retryDelay?: string;
    ordered?: boolean;
    callTimeout?: string;
    persistence?: 'none' | 'every-second' | 'always';
  };
  'locks/redlock': OptionsByProtocol['locks/single-node'];
  'locks/replicated': {
    ttl?: string;
    ttlMax?: string;
    driftPpm?: number;
    acquireTimeout?: string;
    retryCount?: number;
    retryDelay?: string;
    ordered?: boolean;
    callTimeout?: string;
    pingInterval?: string;
    downAfter?: string;
  };
  'locks/raft': {
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
    ttl?: string;
    ttlMax?: string;
    driftPpm?: number;
    acquireTimeout?: string;
    retryCount?: number;
    retryDelay?: string;
    ordered?: boolean;
    callTimeout?: string;
  };
  'locks/coordination': {
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    requestTimeout?: string;
    attemptTimeout?: string;
    inflightMax?: number;
    historyMax?: number;
    sessionTtl?: string;
    driftPpm?: number;
    ttl?: string;
    ttlMax?: string;
    acquireTimeout?: string;
    retryCount?: number;
    retryDelay?: string;
    ordered?: boolean;
    callTimeout?: string;
    wake?: 'next' | 'all';
  };
  'locks/local': {
    ttl?: string;
    ttlMax?: string;
    driftPpm?: number;
    acquireTimeout?: string;
    retryCount?: number;
    retryDelay?: string;
    ordered?: boolean;
    callTimeout?: string;
    autoRenew?: boolean;
  };
  'locks/database': {
    accounts?: number;
    transactionTimeout?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
  };
  'clocks/lamport': { attemptTimeout?: string; requestTimeout?: string; reserve?: number };
  'clocks/vector': { attemptTimeout?: string; requestTimeout?: string };
  'clocks/hybrid': { attemptTimeout?: string; requestTimeout?: string; aheadMax?: string; reserve?: string };
  'ids/snowflake': {
    workerBits?: number;
    sequenceBits?: number;
    reserve?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
  };
  'ids/leased': {
    workerBits?: number;
    sequenceBits?: number;
    reserve?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    lease?: string;
    driftPpm?: number;
    callTimeout?: string;
  };
  'ids/uuid': { attemptTimeout?: string; requestTimeout?: string };
  'ids/ranges': { rangeSize?: number; attemptTimeout?: string; requestTimeout?: string };
  'ids/counter': { attemptTimeout?: string; requestTimeout?: string };
  'membership/swim': {
    period?: string;
    pingTimeout?: string;
    helpers?: number;
    suspicion?: string;
    suspicionThreshold?: number;
    failureThreshold?: number;
    updatesMax?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
  };
  'discovery/gossip': {
    ttl?: string;
    refreshInterval?: string;
    checkInterval?: string;
    checkTimeout?: string;
    healthyAfter?: number;
    unhealthyAfter?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    interval?: string;
    fanout?: number;
  };
  'discovery/coordination': {
    ttl?: string;
    refreshInterval?: string;
    checkInterval?: string;
    checkTimeout?: string;
    healthyAfter?: number;
    unhealthyAfter?: number;
    attemptTimeout?: string;
    requestTimeout?: string;
    electionTimeout?: string;
    heartbeatInterval?: string;
    preVote?: boolean;
    checkQuorum?: boolean;
    sessionsMax?: number;
    snapshotEntries?: number;
    batchEntriesMax?: number;
    batchCharactersMax?: number;
    inflightMax?: number;
    historyMax?: number;
    sessionTtl?: string;
    driftPpm?: number;
  };
  election: {
    electionTimeout?: string;
    heartbeatInterval?: string;
    attemptTimeout?: string;
    requestTimeout?: string;
  };
}

export interface OptionsByWorkload {
  kv: {
    gets?: number;
    puts?: number;
    cas?: number;
    deletes?: number;
    readers?: number;
    writesUntil?: string;
    bursts?: string;
    writes?: 'overwrite' | 'retire' | 'chain';
    final?: 'nothing' | 'deletes' | 'writes';
    concurrency?: number;
  };
  'few-values': {
    gets?: number;
    puts?: number;
    cas?: number;
    deletes?: number;
    readers?: number;
    writesUntil?: string;
    bursts?: string;
    writes?: 'overwrite' | 'retire' | 'chain';
    final?: 'nothing' | 'deletes' | 'writes';
    concurrency?: number;
    values?: number;
  };
  txn: {
    isolation?:
      | 'undeclared'
      | 'read-uncommitted'
      | 'read-committed'
      | 'repeatable-read'
      | 'snapshot-isolation'
      | 'serializable'
      | 'strong-session-snapshot-isolation'
      | 'strong-session-serializable'
      | 'strong-snapshot-isolation'
      | 'strict-serializable';
    values?: 'auto' | 'lists' | 'registers';
    lengthMax?: number;
    writesMax?: number;
  };
  events: { polls?: number; writesMax?: number };
  siblings: { gets?: number; puts?: number; deletes?: number; blind?: number; writesUntil?: string };
  objects: { reads?: number; elements?: number; writesUntil?: string };
  'operated-kv': {
    gets?: number;
    puts?: number;
    cas?: number;
    deletes?: number;
    readers?: number;
    writesUntil?: string;
    bursts?: string;
    writes?: 'overwrite' | 'retire' | 'chain';
    final?: 'nothing' | 'deletes' | 'writes';
    concurrency?: number;
    promoteEvery?: string;
    promoteUntil?: string;
  };
  dated: { reads?: number };
  'versioned-kv': OptionsByWorkload['kv'];
  cache: {
    gets?: number;
    puts?: number;
    deletes?: number;
    invalidations?: number;
    ttlMax?: string;
    invalidates?: boolean;
    skewed?: boolean;
    stopAfter?: string;
    concurrency?: number;
  };
  entries: { gets?: number; puts?: number; deletes?: number; writesUntil?: string };
  transfer: { amountMax?: number; reads?: number; stopAfter?: string; concurrency?: number };
  book: { reads?: number; stopAfter?: string; concurrency?: number };
  order: {
    numbers?: number;
    quantity?: number;
    mends?: number;
    looks?: number;
    reads?: number;
    stopAfter?: string;
    concurrency?: number;
  };
  'shipped-orders': { undeliverable?: number; reads?: number; stopAfter?: string };
  'moving-shards': {
    gets?: number;
    puts?: number;
    transactions?: number;
    moves?: number;
    splits?: number;
    scans?: boolean;
  };
  work: object;
  coordinate: { transactions?: number; watches?: number; sessions?: number; sessionTtl?: string };
  configure: object;
  lock: {
    hold?: string;
    work?: string;
    writes?: number;
    overstay?: number;
    autoRenew?: boolean;
    ttlMax?: string;
    readers?: number;
    limit?: number;
    expires?: boolean;
    releases?: boolean;
    fair?: boolean;
    asking?: boolean;
    force?: boolean;
    using?: boolean;
  };
  sections: { takes?: string; together?: number };
  stamps: object;
  ids: { concurrency?: number };
  membership: object;
  requests: object;
  leader: object;
  echo: object;
  broadcast: { writesUntil?: string };
  'g-set': { writesUntil?: string };
  'g-counter': { writesUntil?: string };
  'pn-counter': { writesUntil?: string };
  none: object;
  http: {
    writesUntil?: string;
    timeout?: string;
    writes?: 'overwrite' | 'retire' | 'chain';
    final?: 'nothing' | 'deletes' | 'writes';
  };
  mutex: {
    hold?: string;
    lease?: string;
    session?: boolean;
    expires?: boolean;
    releases?: boolean;
    notice?: string;
    timeout?: string;
  };
}

export interface OptionsByObjectWorkload {
  kv: {
    gets?: number;
    puts?: number;
    cas?: number;
    deletes?: number;
    readers?: number;
    writesUntil?: string;
    bursts?: string;
    writes?: 'overwrite' | 'retire' | 'chain';
    final?: 'nothing' | 'deletes' | 'writes';
    concurrency?: number;
    timeout?: string;
  };
  mutex: {
    hold?: string;
    lease?: string;
    session?: boolean;
    expires?: boolean;
    releases?: boolean;
    notice?: string;
    timeout?: string;
  };
  transfer: {
    amountMax?: number;
    reads?: number;
    stopAfter?: string;
    concurrency?: number;
    timeout?: string;
  };
  book: { reads?: number; stopAfter?: string; concurrency?: number; timeout?: string };
  cache: {
    gets?: number;
    puts?: number;
    deletes?: number;
    invalidations?: number;
    ttlMax?: string;
    invalidates?: boolean;
    skewed?: boolean;
    stopAfter?: string;
    concurrency?: number;
    timeout?: string;
  };
  txn: {
    isolation?:
      | 'undeclared'
      | 'read-uncommitted'
      | 'read-committed'
      | 'repeatable-read'
      | 'snapshot-isolation'
      | 'serializable'
      | 'strong-session-snapshot-isolation'
      | 'strong-session-serializable'
      | 'strong-snapshot-isolation'
      | 'strict-serializable';
    values?: 'auto' | 'lists' | 'registers';
    lengthMax?: number;
    writesMax?: number;
    timeout?: string;
  };
  events: { polls?: number; writesMax?: number; timeout?: string };
}

export interface OptionsByCheck {
  linearizable: { misses?: boolean };
  progress: { within?: string; share?: number | string };
  available: {
    within?: string;
    share?: number | string;
    gap?: string;
    during?: 'all' | 'fault-free' | 'faults';
    clients?: 'together' | 'each';
  };
  'goodput-recovers': { baseline?: string; within?: string; share?: number | string };
  'no-uncaught-error': None;
  assertions: None;
  invariants: None;
  'no-livelock': None;
  'memory-bounded': None;
  'never-decreases': { fields?: string } | string | readonly string[];
  'never-decreases-while-up': { fields?: string } | string | readonly string[];
  durable: { fields?: string } | string | readonly string[];
  agrees: { fields?: string } | string | readonly string[];
  converges:
    | { fields?: string; settle?: string; afterReads?: boolean; lossy?: boolean; endsWith?: string }
    | string
    | readonly string[];
  alerts: None;
  'promises-kept': None;
  'all-or-nothing': { settle?: string };
  sequential: { misses?: boolean };
  causal: {
    variant?: 'causal' | 'convergence' | 'memory';
    session?: 'session' | 'process' | 'client';
    misses?: boolean;
  };
  'read-your-writes': {
    session?: 'session' | 'process' | 'client';
    writeOrder?: 'any' | 'session' | 'real-time';
    misses?: boolean;
  };
  'monotonic-reads': OptionsByCheck['read-your-writes'];
  'monotonic-writes': { session?: 'session' | 'process' | 'client'; misses?: boolean };
  'writes-follow-reads': { session?: 'session' | 'process' | 'client'; misses?: boolean };
  'bounded-staleness': { within?: string; k?: number; misses?: boolean };
  convergence: { settle?: string; misses?: boolean };
  'unknown-guarantee': { misses?: boolean; settle?: string };
  'changes-confirmed': { within?: string };
  outdated: None;
  'writes-kept': { settle?: string };
  'fresh-at-rest': { settle?: string };
  'mutual-exclusion': { optional?: boolean };
  'lock-shared': { optional?: boolean };
  'tokens-unique': { optional?: boolean };
  fencing: { optional?: boolean };
  'lock-passed-on': { optional?: boolean };
  'quorums-intersect': { optional?: boolean };
  'election-safety': { optional?: boolean };
  'leader-append-only': { optional?: boolean };
  'log-matching': { optional?: boolean };
  'leader-completeness': { optional?: boolean };
  'state-machine-safety': { optional?: boolean };
  'one-vote': { optional?: boolean };
  'leader-replaced': { optional?: boolean };
  'atomic-commitment': { optional?: boolean };
  'in-doubt': { within?: string; from?: string; onlySurvivors?: boolean; optional?: boolean };
  'transactions-end': { settle?: string; afterReads?: boolean; optional?: boolean };
  'money-conserved': OptionsByCheck['transactions-end'];
  'saga-order': { optional?: boolean };
  'sagas-end': OptionsByCheck['transactions-end'];
  'cache-coherent': OptionsByCheck['transactions-end'];
  'fresh-as-promised': { optional?: boolean };
  'transactions-isolated': {
    level?:
      | 'undeclared'
      | 'read-uncommitted'
      | 'read-committed'
      | 'repeatable-read'
      | 'snapshot-isolation'
      | 'serializable'
      | 'strong-session-snapshot-isolation'
      | 'strong-session-serializable'
      | 'strong-snapshot-isolation'
      | 'strict-serializable';
  };
  'commits-kept': { settle?: string };
  'event-log': { duplicates?: boolean };
  'events-delivered': { settle?: string };
  'offsets-agree': { optional?: boolean };
  'entries-stay': None;
  'followers-catch-up': { within?: string };
  'snapshot-installed': None;
  'same-members': None;
  'members-changed': None;
  'log-bounded': { records?: number };
  'log-rewritten': None;
  'replies-current': None;
  'lease-exclusive': None;
  'reads-confirmed': None;
  'terms-bounded': None;
  'learner-follows': None;
  'view-changed': None;
  'requests-collected': None;
  'replicas-agree': { settle?: string };
  'stored-never-goes-back': None;
  'values-kept': None;
  'hints-delivered': None;
  'majorities-store': None;
  'takeover-complete': None;
  'answers-current': None;
  'read-written-back': None;
  'read-repaired': None;
  'hint-handed-over': None;
  'replicas-exchanged': None;
  'siblings-read': None;
  'replica-replaced': None;
  'deletion-forgotten': None;
  'siblings-kept': { settle?: string };
  'lease-respected': None;
  'replicated-stays': None;
  'tail-cut': None;
  'acknowledged-lost': None;
  'read-at-secondary': None;
  'updates-kept': { settle?: string };
  'conflict-detected': None;
  'primaries-exchanged': None;
  'members-replaced': None;
  'additions-summed': None;
  'partition-detected': None;
  'partition-over': None;
  'age-covers-missing': { within?: string };
  'one-owner': None;
  'moves-only-where-needed': None;
  'key-moved': None;
  'fresh-after-invalidation': None;
  'single-flight': None;
  'feed-durable': None;
  'feed-applied': None;
  'cache-hit': None;
  'stale-fill-refused': None;
  'entry-evicted': None;
  'entry-expired': None;
  'deleted-stays-deleted': None;
  'clock-ahead': None;
  'writes-stored': None;
  'tombstone-forgotten': None;
  'votes-recalled': { optional?: boolean };
  'cancelled-for-good': { optional?: boolean };
  'transactions-whole': { optional?: boolean; settle?: string };
  'nothing-reserved': { settle?: string };
  'confirmed-once': { settle?: string };
  'orders-whole': { settle?: string };
  'no-double-order': None;
  'stock-and-money-conserved': None;
  'order-isolation': { onlyMeasure?: boolean };
  'order-parked': None;
  'order-events': { settle?: string };
  'stock-shown': { settle?: string };
  'orders-announced': { settle?: string };
  'orders-shipped-once': { settle?: string };
  'dead-letter': None;
  'shard-moved': None;
  'shard-split': None;
  'servers-replaced': None;
  'limit-kept': { rate?: number; burst?: number };
  'watch-complete': None;
  'transactions-linearizable': None;
  'session-lasts': None;
  'session-ends': { within?: string };
  'session-keys-deleted': None;
  'session-outlived': None;
  'configuration-whole': None;
  'configuration-age': None;
  'configuration-based': None;
  'lock-usable': None;
  'holder-named': None;
  'fencing-tokens': None;
  'work-stops': { within?: string };
  'work-stopped': None;
  'lock-freed': { within?: string };
  'stale-write-refused': None;
  'no-overtaking': None;
  'line-formed': None;
  'lock-renewed': None;
  'lock-kept': None;
  'lock-taken': None;
  'lock-released': None;
  'changes-stored': None;
  'sections-exclusive': None;
  'section-stopped': None;
  'no-deadlock': None;
  'deadlock-ended': None;
  'clock-condition': None;
  'clock-resumed': None;
  'strong-clock-condition': None;
  'hybrid-clock-sound': { ahead?: string; own?: string };
  'unique-ids': None;
  'rising-ids': None;
  'worker-number-exclusive': None;
  'bound-kept': None;
  'worker-number-passed-on': None;
  'standing-never-goes-back': None;
  'members-agree': None;
  'deaths-found': { within?: string };
  'returns-newer': None;
  'member-condemned': None;
  'member-joined': None;
  'member-left': None;
  'dead-not-called': { within?: string };
  'healthy-found': { within?: string };
  'instance-unhealthy': None;
  'votes-count': None;
  'leader-lasts': None;
  echoed: None;
  'elements-kept': { within?: string };
  'counters-agree': { within?: string };
  'connections-returned': { grace?: string };
  'requests-answered': { within?: string; grace?: string };
  'graceful-shutdown': None;
  lease: None;
}
