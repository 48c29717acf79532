# The bugs that `npm run bench -- depth` looks for, by scenario. Each name is a value of the protocol's option `bug`.
raft.yaml: [old-term-commit, read-before-noop, stale-snapshot]
raft-members.yaml: [change-before-noop]
percolator.yaml: [no-rollback-record, resolve-any-lock, undetermined-aborts, oracle-trusts-clock]
memcache.yaml: [token-reuse, invalidate-early, lease-survives-delete, outbox-at-most-once]
locks.yaml: [restart-forgets-renewals, adoption-not-logged, fence-not-recovered]
commit.yaml: [refusal-not-logged, horizon-skips-recovered, repeat-acked-early]
saga.yaml: [progress-not-synced, recovery-skips-doubtful-step, recovery-runs-once]
partitions.yaml: [truncate-to-mark, joins-at-stale-mark, joining-replica-ignored]
# This protocol always has its bug.
figure-8.yaml: []
