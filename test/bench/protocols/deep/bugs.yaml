# The bugs that `npm run bench -- depth` looks for, by scenario. Each name is a value of the protocol's option `bug`.
raft.yaml: [old-term-commit, read-before-noop, stale-snapshot]
raft-members.yaml: [change-before-noop]
percolator.yaml: [no-rollback-record, resolve-any-lock, undetermined-aborts, oracle-trusts-clock]
memcache.yaml: [token-reuse, invalidate-early, lease-survives-delete, outbox-at-most-once]
# This protocol always has its bug.
figure-8.yaml: []
