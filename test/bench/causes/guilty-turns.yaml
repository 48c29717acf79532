# Written by npm run bench -- causes --mark
bench-abd-ack-before-sync: { host: n1, atUs: 127000, wrong: [ sends store answer ] }
bench-abd-counts-replies: { host: c1, atUs: 320000, wrong: [ operation ] }
bench-abd-half-quorum: { host: c2, atUs: 210000, wrong: [ sends store ] }
bench-abd-no-write-back: { host: c2, atUs: 160000, wrong: [ operation ] }
bench-abd-tag-reused: { host: c1, atUs: 810000, wrong: [ sends store ] }
bench-chain-late-snapshot: { host: n3, atUs: 1331233, wrong: [ logs snapshot installed, state ] }
bench-chain-lease-from-reply: { host: n3, atUs: 955000, wrong: [ sends read answer ] }
bench-chain-reads-before-snapshot: { host: n3, atUs: 1615000, wrong: [ sends read answer ] }
bench-chain-retry-answered-early: { host: n1, atUs: 345000, wrong: [ sends write answer ] }
bench-isr-join-at-stale-hw: { host: b2, atUs: 1240940, wrong: [ sends alterIsr ] }
bench-isr-one-round-truncation: { host: b2, atUs: 2129220, wrong: [ sends fetch ] }
bench-isr-pending-member-ignored: { host: b1, atUs: 1002000, wrong: [ sends request answer, state ] }
bench-isr-shrink-early: { host: b1, atUs: 1372288, wrong: [ sends request answer, state ] }
bench-isr-truncate-to-hw: { host: b2, atUs: 2546048, wrong: [ logs log truncated, state ] }
bench-isr-unfenced-fetch: { host: b1, atUs: 1532000, wrong: [ sends fetch answer ] }
bench-lease-dirty-read: { host: n1, atUs: 1005000, wrong: [ sends submit answer ] }
bench-lease-grant-forgotten: { host: n2, atUs: 1042419, wrong: [ state ] }
bench-lease-late-copy-adopted: { host: n2, atUs: 900652, wrong: [ state ] }
bench-lease-wall-clock: { host: n1, atUs: 1535652, wrong: [] }
bench-multi-paxos-install-clears-log: { host: n2, atUs: 3903871, wrong: [] }
bench-multi-paxos-learns-any-ballot: { host: n1, atUs: 2529570, wrong: [ sends heartbeat answer, state ] }
bench-multi-paxos-promised-snapshot-ignored: { host: n3, atUs: 2611619, wrong: [ sends heartbeat, state ] }
bench-multi-paxos-snapshot-lacks-sessions: { host: n1, atUs: 597600, wrong: [] }
bench-queue-epoch-in-memory: { host: n2, atUs: 1451633, wrong: [] }
bench-queue-joins-behind: { host: n1, atUs: 906200, wrong: [ sends alter ] }
bench-queue-resumes-old-epoch: { host: n1, atUs: 507500, wrong: [ sends alter ] }
bench-queue-retry-acked-early: { host: n1, atUs: 555000, wrong: [ sends produce answer ] }
bench-queue-shrinks-unconfirmed: { host: n1, atUs: 634052, wrong: [] }
bench-viewstamped-checkpoint-without-clients: { host: n1, atUs: 119600, wrong: [] }
bench-viewstamped-keeps-old-log: { host: n1, atUs: 508188, wrong: [ state ] }
bench-viewstamped-late-start-view: { host: n3, atUs: 725019, wrong: [ state ] }
bench-viewstamped-longest-log: { host: n3, atUs: 1225019, wrong: [ state ] }
bench-viewstamped-prepare-before-sync: { host: n1, atUs: 125000, wrong: [ sends prepare ] }
zoo-cache-ages-from-fill: { host: n3, atUs: 7670257, wrong: [ sends get answer, state ] }
zoo-cache-by-wall-clock: { host: n1, atUs: 525252, wrong: [] }
zoo-cache-fills-stale: { host: n1, atUs: 952270, wrong: [ logs cached, state ] }
zoo-cache-forgets-session: { host: c2, atUs: 1045634, wrong: [ sends get ] }
zoo-cache-stampedes: { host: n1, atUs: 40871, wrong: [ logs loading, state ] }
zoo-cap-forgets-begun-writes: { host: c2, atUs: 572000, wrong: [ operation ] }
zoo-coordination-counts-uptime: { host: n1, atUs: 435492, wrong: [ reports state, sends appendEntries, state ] }
zoo-coordination-watches-from-now: { host: c1, atUs: 700000, wrong: [ sends read ] }
zoo-database-ignores-deadlocks: { host: n1, atUs: 1054000, wrong: [ state ] }
zoo-discovery-counts-from-arrival: { host: n2, atUs: 4406754, wrong: [ sends renew answer, state ] }
zoo-discovery-renews-by-gossip: { host: n2, atUs: 4091252, wrong: [ sends pull answer ] }
zoo-election-by-coin-flip: { host: n2, atUs: 131437, wrong: [] }
zoo-election-leader-stays: { host: n2, atUs: 458835, wrong: [ reports state, state ] }
zoo-events-sent-again: { host: n1, atUs: 2670583, wrong: [ reports applied, sends write answer, state ] }
zoo-events-start-at-end: { host: n1, atUs: 512004, wrong: [ reports applied, state ] }
zoo-ids-counter-in-memory: { host: a1, atUs: 102001, wrong: [ sends take answer ] }
zoo-ids-follow-clock: { host: n2, atUs: 1001000, wrong: [ logs id generated, sends generate answer, state ] }
zoo-ids-share-worker: { host: n2, atUs: 5233, wrong: [ state ] }
zoo-ids-wrap-sequence: { host: n3, atUs: 1005000, wrong: [ logs id generated, sends generate answer, state ] }
zoo-leaderless-forgets-early: { host: n3, atUs: 1344230, wrong: [ sends forget, state ] }
zoo-leaderless-never-repairs: { host: n2, atUs: 1000000, wrong: [] }
zoo-leaderless-reads-unwritten: { host: n3, atUs: 523339, wrong: [ sends get answer, state ] }
zoo-leaderless-sloppy-quorum: { host: n3, atUs: 895000, wrong: [ sends read ] }
zoo-leaderless-switches-at-once: { host: n3, atUs: 2254401, wrong: [] }
zoo-leaderless-without-dots: { host: c4, atUs: 104000, wrong: [ sends write ] }
zoo-lock-copied-later: { host: n1, atUs: 72546, wrong: [ state ] }
zoo-lock-forgets: { host: n1, atUs: 532000, wrong: [ sends acquire answer, state ] }
zoo-lock-in-two-steps: { host: c5, atUs: 1418233, wrong: [ sends acquire ] }
zoo-lock-loss-unreported: { host: c8, atUs: 348163, wrong: [ state ] }
zoo-lock-serves-last-first: { host: n1, atUs: 140755, wrong: [ state ] }
zoo-multi-primary-answers-early: { host: n3, atUs: 870283, wrong: [ sends write answer ] }
zoo-multi-primary-forgets-former-members: { host: n3, atUs: 9458547, wrong: [] }
zoo-multi-primary-never-exchanges: { host: n1, atUs: 4502000, wrong: [ sends read answer ] }
zoo-multi-primary-reuses-slots: { host: n2, atUs: 91000, wrong: [ sends prepare answer ] }
zoo-pbft-believes-first-answer: { host: c2, atUs: 610148, wrong: [ sends request ] }
zoo-pbft-counts-any-vote: { host: n1, atUs: 526120, wrong: [ reports applied, state ] }
zoo-pbft-small-quorum: { host: n3, atUs: 510080, wrong: [ sends commit ] }
zoo-pbft-trusts-one-copy: { host: n2, atUs: 1510116, wrong: [] }
zoo-placement-unasked: { host: n4, atUs: 265652, wrong: [ logs key created, state ] }
zoo-primary-acknowledges-alone: { host: n1, atUs: 802020, wrong: [ reports state, reports applied, sends register answer, state ] }
zoo-primary-forgets-former-members: { host: n2, atUs: 1027700, wrong: [ reports state, reports applied, sends change answer, state ] }
zoo-primary-promised-by-too-few: { host: n4, atUs: 1107539, wrong: [ logs primary elected, reports state, state ] }
zoo-primary-promotes-stale-log: { host: n5, atUs: 2567119, wrong: [ logs primary elected, reports state, state ] }
zoo-primary-session-forgets-reads: { host: c4, atUs: 906000, wrong: [ sends read ] }
zoo-primary-unfenced: { host: n4, atUs: 1850282, wrong: [ logs stepped down, reports state, state ] }
zoo-raft-acknowledges-unsynced: { host: n1, atUs: 812000, wrong: [ reports state, reports applied, sends write answer, state ] }
zoo-raft-changes-early: { host: n4, atUs: 8887778, wrong: [ logs configuration changed, reports state, reports members, sends appendEntries, state ] }
zoo-raft-counts-learners: { host: n3, atUs: 7785143, wrong: [ reports state, reports applied, state ] }
zoo-raft-forgets-vote: { host: n3, atUs: 282082, wrong: [ reports voted, reports state, sends requestVote answer, state ] }
zoo-raft-installs-old-snapshots: { host: n5, atUs: 924095, wrong: [ logs snapshot installed, reports state, reports applied, state ] }
zoo-raft-lock-by-wall-clock: { host: n3, atUs: 314410, wrong: [ reports state, sends appendEntries, state ] }
zoo-raft-no-pre-vote: { host: n1, atUs: 6636239, wrong: [ logs election started, sends requestVote, state ] }
zoo-raft-small-quorum: { host: n4, atUs: 907020, wrong: [ reports state, reports applied, sends register answer, state ] }
zoo-raft-snapshots-without-sessions: { host: n3, atUs: 903020, wrong: [] }
zoo-redlock-by-wall-clock: { host: n4, atUs: 1439530, wrong: [ sends acquire answer, state ] }
zoo-redlock-forgets: { host: n3, atUs: 152000, wrong: [ sends acquire answer, state ] }
zoo-saga-compensates-twice: { host: s2, atUs: 3648242, wrong: [ state ] }
zoo-saga-forgets-compensation: { host: o1, atUs: 2244386, wrong: [ sends act, state ] }
zoo-shards-founded-again: { host: n4, atUs: 6876, wrong: [ state ] }
zoo-shards-served-twice: { host: n3, atUs: 489675, wrong: [ sends group0/write answer, state ] }
zoo-shards-without-sessions: { host: n2, atUs: 1586391, wrong: [ sends group1/write answer, state ] }
zoo-shipping-committed-first: { host: worker1, atUs: 770046, wrong: [ sends write ] }
zoo-shipping-repeats: { host: depot1, atUs: 6793121, wrong: [ logs order shipped, state ] }
zoo-swim-probes-the-same-few: { host: n1, atUs: 1311492, wrong: [ sends ping ] }
zoo-swim-returns-as-it-left: { host: n8, atUs: 870000, wrong: [] }
zoo-tcc-reserves-late: { host: p3, atUs: 522516, wrong: [ state ] }
zoo-three-phase-commit-splits: { host: p2, atUs: 374000, wrong: [ logs decides for the coordinator, state ] }
zoo-two-phase-commit-blocks: { host: p1, atUs: 5504000, wrong: [] }
zoo-two-phase-commit-denies-commit: { host: t1, atUs: 65040, wrong: [] }
zoo-two-phase-commit-forgets-vote: { host: p1, atUs: 768721, wrong: [ reports voted, logs prepared, sends prepare answer, state ] }
zoo-two-phase-commit-rewrites-too-little: { host: t1, atUs: 2403044, wrong: [ state ] }
