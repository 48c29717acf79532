# Realistic bugs for tools/plant.mjs. A comment says why a bug was missed at first.
#
#   source      the public bug that it is modelled on: a project and an issue number
#   protocols   all scenarios of these protocols search for it
#   edits       `replace` occurs exactly once in `file`
#   masked      the second safeguard that makes it harmless, if there is one

- name: raft-no-entry-of-own-term
  about: A new Raft leader does not append an entry of its own term.
  source: redisraft 22, raftscope 15
  protocols: [raft]
  edits:
    - file: protocols/raft/leader.ts
      replace: "this.#context.replica.append({ term: this.term, command: { kind: 'noop' } });"
      with: ''

- name: raft-rejection-keeps-election-timer
  about: A rejected AppendEntries does not reset the election timer, so followers that lag behind keep starting elections.
  source: raft-rs 14
  protocols: [raft]
  edits:
    - file: protocols/raft/server.ts
      replace: 'if (!this.#hears(from, request.term)) return this.#failure(noConflict);'
      with: |-
        const quietSince = this.leader === null ? this.#quietSince : this.host.clock.elapsed();
        if (!this.#hears(from, request.term)) return this.#failure(noConflict);
        const { prevIndex, prevTerm } = afterStart(this.replica.log, request);
        if (conflictAt(this.replica.log, prevIndex, prevTerm) !== null) this.#quietSince = quietSince;
  masked: A follower that lags behind loses the pre-vote, so it starts no new term. Without pre-votes, the bug causes needless elections but is still safe.

# No scenario elected a leader again while replies were still on their way (now raft/late-messages), and no check looked at replies.
- name: raft-counts-replies-of-earlier-terms
  about: A Raft leader accepts replies to messages that it sent in an earlier term.
  source: Students' Guide to Raft, "term confusion"
  protocols: [raft]
  edits:
    - file: protocols/raft/rules.ts
      replace: 'requestTerm === term'
      with: 'true'

# No check looked at replies, and clients only notice if a failover ends before the leader steps down.
- name: raft-any-reply-confirms-reads
  about: Any heartbeat reply confirms pending reads, even if the heartbeat was sent before the read.
  source: Raft thesis §6.4
  protocols: [raft]
  edits:
    - file: protocols/raft/leader.ts
      replace: 'request, reply, round);'
      with: 'request, reply, this.#requests.round);'

# Clients were too patient: a later attempt nearly always hid the wrong reply.
- name: raft-former-leader-denies-request
  about: A former leader reports "not executed" for a request whose earlier copy may be in its log.
  source: cockroach 54867, 103817
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/log/route.ts
      replace: 'this.#host.clock.elapsed() - this.#ledUntil > 2 * this.#requestTimeoutMs'
      with: 'true'

# No fault fell between the truncation and the next sync (now +events).
- name: journal-truncates-without-sync
  about: The journal is truncated without a sync before new records are written.
  source: braft 119
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/journal.ts
      replace: "truncate(this.#file, end);\n    await this.#disk.sync(this.#file);"
      with: 'truncate(this.#file, end);'

# No check looked at leases, and clients seldom read during the excess.
- name: primary-drift-extends-lease
  about: The allowance for clock drift extends the primary's lease instead of shortening it.
  source: tikv 1127, 964
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/building-blocks/log/lease.ts
      replace: '(million - driftPpm)) / (million + driftPpm)'
      with: '(million + driftPpm)) / (million - driftPpm)'

# No scenario had an even number of replicas, and quorums-intersect was not enabled.
- name: leaderless-quorum-is-half
  about: A quorum is half of the replicas, rounded up.
  source: common mistake
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/level.ts
      replace: 'return majority(replicas);'
      with: 'return Math.ceil(replicas / 2);'

- name: leaderless-drops-newer-hint
  about: Delivering an old hint also discards a newer hint for the same key.
  source: Cassandra, ScyllaDB
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/table.ts
      replace: " || !isSameState(known, change.state)) break;\n        hints?.delete"
      with: ") break;\n        hints?.delete"

- name: lock-tokens-continue-from-highest-held
  about: After a restart, fencing tokens continue from the highest token currently held.
  source: InnoDB AUTO_INCREMENT after a restart
  protocols: [locks/single-node]
  edits:
    - file: protocols/locks/server.ts
      replace: 'table.resume(decodeJson<TableState>(saved), now());'
      with: |-
        {
          const state = decodeJson<TableState>(saved);
          table.resume({ ...state, lastToken: Math.max(0, ...state.locked.map(({ token }) => token ?? 0)) }, now());
        }

- name: two-phase-commit-finishes-early
  about: Participants are told that a transaction is finished before all have acknowledged the commit.
  source: decision forgotten too early
  protocols: [transactions/two-phase-commit, transactions/three-phase-commit, transactions/tcc]
  edits:
    - file: protocols/transactions/commitment/transaction-table.ts
      replace: '...this.#committed.keys(),'
      with: ''

- name: saga-compaction-forgets-rollback
  about: Log compaction forgets that a saga is being rolled back.
  source: state lost in compaction
  protocols: [transactions/saga, transactions/order, transactions/shop]
  edits:
    - file: protocols/transactions/saga/saga-table.ts
      replace: 'if (undo !== null)'
      with: 'if (false)'

# The scenarios in which caches lag behind never had small sessions.
- name: caching-session-forgets-evicted-version
  about: A session evicts its oldest key without remembering that key's version.
  source: bounded session state
  protocols: [caching]
  edits:
    - file: protocols/caching/session.ts
      replace: 'this.#floor = Math.max(this.#floor, forgotten);'
      with: ''

- name: placement-serves-old-copy
  about: A server that regains a key serves its old copy.
  source: redis 4937, 3776
  protocols: [placement/ring, placement/rendezvous]
  edits:
    - file: protocols/placement/record.ts
      replace: ' && record.since >= since;'
      with: ';'
  masked: A server durably marks its copy as handed over before another server gets the key, and never serves a marked copy. An old copy without the mark is still the latest one.

- name: swim-timer-outlives-refutation
  about: The suspicion timer keeps running after the suspicion has been refuted.
  source: memberlist, atomix 1062
  protocols: [membership/swim]
  edits:
    - file: protocols/membership/member.ts
      replace: 'if (this.#members.get(member) === state) '
      with: ''
  masked: The timer declares the member dead in the incarnation that was suspected. A refutation has a higher incarnation, so `overrides` rejects that update.

- name: raft-keeps-truncated-members
  about: "A server keeps using a configuration whose entry was truncated from its log."
  source: camunda/camunda 57393
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/log/log.ts
      replace: "while ((this.#configurations.at(-1)?.index ?? 0) > index) this.#configurations.pop();"
      with: ""

- name: raft-heartbeat-acknowledges-early
  about: "A follower answers a message with no new entries at once, although the entries that it thereby acknowledges are still being written."
  source: yugabyte/yugabyte-db 32875
  protocols: [raft]
  edits:
    - file: protocols/raft/server.ts
      replace: "const lastNew = prevIndex + entries.length;"
      with: "const lastNew = prevIndex + entries.length;\n    if (!truncates && lastNew <= log.lastIndex) {\n      replica.commitTo(rules.followerCommit(request.commitIndex, lastNew, log.lastIndex));\n      return this.#successOf(request.term);\n    }"

- name: raft-snapshot-never-retried
  about: "After a snapshot transfer has failed, the leader still considers it in progress and never sends another."
  source: dgraph-io/dgraph 2707
  protocols: [raft]
  edits:
    - file: protocols/raft/leader.ts
      replace: "progress.installing = false;"
      with: "if (isStored) progress.installing = false;"

# No check looked at leases, and restarts took longer than a lease.
- name: primary-restart-forgets-lease
  about: "A restarted secondary agrees to a failover at once, although the primary may still hold a lease that relies on it."
  source: tikv/tikv 15035
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/server.ts
      replace: "this.#heardAt = host.clock.elapsed();\n    this.#quietSince = this.#heardAt;"
      with: "this.#heardAt = Number.NEGATIVE_INFINITY;\n    this.#quietSince = host.clock.elapsed();"

# Handovers seldom fail, and the next one hid the bug before progress was judged.
- name: primary-handover-never-aborted
  about: "A primary whose handover has timed out goes on refusing writes."
  source: databendlabs/openraft 1747
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/primary.ts
      replace: "this.#isHandingOver = false;"
      with: ""

- name: leaderless-rewrite-drops-pending
  about: "A rewrite of the journal leaves out earlier changes that are still being synced, which are acknowledged nevertheless."
  source: TopGunBuild/topgun 50
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/table.ts
      replace: "...this.#snapshot(), ...this.#pending]"
      with: "...this.#snapshot(), change]"

- name: leaderless-forgets-despite-hints
  about: "A tombstone is forgotten although a node still has a hint with an older value of the key."
  source: scylladb/scylladb 23712
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/tombstones.ts
      replace: "for (const hints of table.hints.values()) if (hints.has(key)) return false;"
      with: ""

- name: lock-renews-any-holder
  about: "A renewal by a client that does not hold the key succeeds and extends the lease of its holder."
  source: redisson/redisson 597
  protocols: [locks/single-node, locks/redlock, locks/replicated, locks/raft]
  edits:
    - file: protocols/locks/table.ts
      replace: "this.#leasesOf(key, nowMs).find((candidate) => candidate.owner === owner);"
      with: "this.#leasesOf(key, nowMs).find((candidate) => candidate.owner === owner) ?? this.at(key, nowMs);"

- name: lock-regrant-not-extended
  about: "A repeated fair request is told that it has the lock, but the lease still counts from the first request."
  source: huangruiteng/loopx 1939
  protocols: [locks/single-node, locks/replicated, locks/raft]
  edits:
    - file: protocols/locks/table.ts
      replace: "if (fair && ttlMs !== null) this.renew({ key, owner, ttlMs }, nowMs);"
      with: ""

- name: two-phase-commit-abort-unrecorded
  about: "A participant that is asked about a transaction it has not seen answers abort without recording that, and may still vote yes."
  source: tikv/tikv 7364
  protocols: [transactions/two-phase-commit]
  edits:
    - file: protocols/transactions/commitment/participant.ts
      replace: "await this.#abortAlone(transaction);\n      this.#ballots.voted(transaction, 'no');"
      with: ""

- name: saga-refused-step-not-cancelled
  about: "The orchestrator does not compensate a step that was refused, so that a late copy of its request can still take effect."
  source: apache/incubator-seata 6374
  protocols: [transactions/saga, transactions/order, transactions/shop]
  edits:
    - file: protocols/transactions/saga/orchestrator.ts
      replace: "this.#write({ kind: 'abort', saga, step: stageEnd(steps, next.steps[0]!), reason });"
      with: "const last = stageEnd(steps, next.steps[0]!);\n        const wasRefused = last === next.steps[0] && !failures[failedAt]!.startsWith('no answer') &&\n          !failures[failedAt]!.startsWith(`${steps[last - 1]!.service}: `);\n        this.#write({ kind: 'abort', saga, step: wasRefused ? last - 1 : last, reason });"

- name: cache-feed-resumes-from-now
  about: "After a failed poll, a cache follows the change feed from its current end without dropping its entries."
  source: hazelcast/hazelcast 2425
  protocols: [caching]
  edits:
    - file: protocols/caching/server.ts
      replace: "if (keys.length > 0) continue;\n      }"
      with: "if (keys.length > 0) continue;\n      } else this.#feedPosition = null;"

- name: gossip-trusts-delta-after-restart
  about: "A machine that has lost its entries in a restart accepts the version vector of an update computed for its previous life."
  source: quickwit-oss/chitchat 129
  protocols: [gossip/map]
  edits:
    - file: protocols/gossip/server.ts
      replace: "if (writer === this.#writer)"
      with: "if (writer !== undefined)"

- name: swim-ignores-old-accusation
  about: "A member ignores accusations against an earlier incarnation, so that a member which missed its refutation considers it dead forever."
  source: hashicorp/memberlist 311
  protocols: [membership/swim]
  edits:
    - file: protocols/membership/member.ts
      replace: "if (claim.status !== 'alive' && current.incarnation > claim.incarnation)\n        this.#announce(current.incarnation);"
      with: ""

- name: raft-snapshot-keeps-old-members
  about: "A server that installs a snapshot goes on using a configuration from the log that the snapshot has replaced."
  source: databendlabs/openraft 1808
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/log/log.ts
      replace: "[this.#entries, this.#sizes, this.#hashes, this.#configurations]"
      with: "[this.#entries, this.#sizes, this.#hashes]"

- name: raft-saved-index-survives-truncation
  about: "After its log has been truncated, a server still takes the old length for durable, and acknowledges new entries up to there without writing them."
  source: rabbitmq/ra 637
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/log/replica.ts
      replace: "this.#savedTo = Math.min(this.#savedTo, kept);"
      with: ""

- name: primary-leased-before-first-commit
  about: "A new primary answers reads under its lease before it has committed an entry of its own epoch."
  source: vesoft-inc/nebula 1756, etcd-io/etcd 7331
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/primary.ts
      replace: "if (rules.readIndex(commitIndex, log.termAt(commitIndex), this.epoch) === null) return false;"
      with: ""

# Anti-entropy told a node about new members before a client asked it, and with four nodes a key kept most of its replicas.
# Then clients still noticed it in only one run of fifty, and no check compared what coordinators and replicas know.
- name: leaderless-reads-from-former-replicas
  about: "Nodes answer reads of a coordinator that still uses an earlier membership; only its other requests are refused."
  source: scylladb/scylladb 6128
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/server.ts
      replace: "server.members.serve(ask.stage, from, () => handle(server, ask as never, from)),"
      with: "kind === 'read' && ask.stage < server.node.placement.stage\n          ? handle(server, ask as never, from)\n          : server.members.serve(ask.stage, from, () => handle(server, ask as never, from)),"

- name: lock-reader-resets-expiry-of-others
  about: "A client that joins a shared lock sets the expiry of all its holders to its own, even if that is earlier."
  source: redisson/redisson 2144
  protocols: [locks/single-node, locks/raft]
  edits:
    - file: protocols/locks/table.ts
      replace: "this.#change({ lastToken: token, locked: [...this.#state.locked, granted] });"
      with: "const held = this.#state.locked.map((one) => (one.key === key ? { ...one, untilMs: granted.untilMs } : one));\n    this.#change({ lastToken: token, locked: [...held, granted] });"

- name: lock-promotion-keeps-deadlines
  about: "A promoted replica keeps the deadlines of the former primary instead of starting the leases again."
  source: etcd-io/etcd 2660
  protocols: [locks/replicated]
  edits:
    - file: protocols/locks/replicated/server.ts
      replace: "this.#table.resume(this.#state.table, clock.elapsed());"
      with: "this.#table.restore({ ...this.#state.table, waiting: [] });"

- name: two-phase-commit-forgotten-means-aborted
  about: "A client that asks again about a transaction whose outcome the coordinator has forgotten is told that it was aborted."
  source: apache/pulsar 19744
  protocols: [transactions/two-phase-commit]
  edits:
    - file: protocols/transactions/commitment/coordinator.ts
      replace: "if (outcomes.isForgotten(transaction)) return null;"
      with: "if (outcomes.isForgotten(transaction)) return { decision: 'abort', reason: 'transaction not found' };"

- name: cache-read-joins-older-load
  about: "A read that finds a load in progress takes its result, even if that load began before the reader's own write."
  source: vectorize-io/hindsight 2315
  protocols: [caching]
  edits:
    - file: protocols/caching/server.ts
      replace: "await this.#loads.get(key);"
      with: "const loaded = await this.#loads.get(key);\n      if (loaded !== undefined) return { status: 'found', ...loaded };"

- name: gossip-update-invariants-later-writes
  about: "An update carries the sender's current version vector, which also covers entries that it got after it had sent its digest."
  source: scylladb/scylladb 2894
  protocols: [gossip/map]
  edits:
    - file: protocols/gossip/server.ts
      replace: "{ entries, seen, writer: answer.writer }"
      with: "{ entries, seen: this.#replica.seen, writer: answer.writer }"

- name: swim-one-suspicion-timer-per-member
  about: "Suspicion timers are kept by member, not by incarnation, so that a member which is suspected again soon after a refutation gets no timer."
  source: daos-stack/daos 18635
  protocols: [membership/swim]
  edits:
    - file: protocols/membership/member.ts
      replace: "#round: HostId[] = [];"
      with: "#round: HostId[] = [];\n  readonly #suspected = new Set<HostId>();"
    - file: protocols/membership/member.ts
      replace: "if (status !== 'suspect' || this.#options.failureThreshold > 0) return;"
      with: "if (status !== 'suspect' || this.#suspected.has(member)) return;\n    this.#suspected.add(member);"
    - file: protocols/membership/member.ts
      replace: "if (this.#members.get(member) === state) "
      with: "this.#suspected.delete(member);\n      if (this.#members.get(member) === state) "

- name: raft-snapshot-stores-uncommitted-members
  about: "A snapshot records the latest configuration in the log, even an uncommitted one, so that it can no longer be rolled back."
  source: canonical/raft 250
  protocols: [raft]
  edits:
    - file: protocols/building-blocks/log/replica.ts
      replace: "this.#rules.stateInSnapshot(this.#state.save()),"
      with: "this.#rules.stateInSnapshot({ ...this.#state.save(), configuration: this.configuration }),"

# No check looked at who confirms reads, and clients only notice if a failover ends before the leader steps down.
- name: raft-learners-confirm-reads
  about: "Replies of learners and joining servers count towards the quorum that confirms a leader before a read."
  source: hashicorp/raft 308
  protocols: [raft]
  edits:
    - file: protocols/raft/leader.ts
      replace: "const { host, replica } = this.#context;\n    return reachedByQuorum(replica.configuration, (voter) =>\n      voter === host.id ? this.#requests.round : this.followers.get(voter)!.confirmedRound,\n    );"
      with: "const { voters } = this.#context.replica.configuration;\n    const rounds = [this.#requests.round, ...[...this.followers.values()].map((one) => one.confirmedRound)];\n    return rounds.sort((left, right) => right - left)[majority(voters.length) - 1]!;"
    - file: protocols/raft/leader.ts
      replace: "import { isQuorum, isRemoved, reachedByQuorum } from '../building-blocks/log/configuration.ts';"
      with: "import { isQuorum, isRemoved } from '../building-blocks/log/configuration.ts';\nimport { majority } from '../building-blocks/quorum.ts';"

- name: primary-synchronous-acknowledges-alone
  about: "A primary waits only for the secondaries that are in sync, even if none is left."
  source: cloudnative-pg/cloudnative-pg 5784
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/primary.ts
      replace: "? Math.max(confirmations - ownVote, stored.length)"
      with: "? stored.length"
    - file: protocols/replication/primary-secondary/primary.ts
      replace: "const { acknowledgements, confirmations } = rules.quorums(options, voters.length);"
      with: "const { acknowledgements } = rules.quorums(options, voters.length);"

# Few clients leave short divergent tails, and secondaries caught up between partitions (now +majorities).
- name: primary-agreement-outlives-epoch
  about: "A secondary takes the index up to which it agreed with the previous primary for agreement with the new one, and so skips a snapshot that it needs."
  source: scylladb/scylladb 9965
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/secondary.ts
      replace: "agreedTo: this.#agreed.epoch === epoch ? this.#agreed.index : -1 };"
      with: "agreedTo: this.#agreed.index };"

# Every majority of four nodes included two replicas, and replicas caught up between partitions (now +majorities).
# No check looked at what a new replica has, and the next write usually closed the gap.
- name: leaderless-new-replica-copies-from-one
  about: "A node that takes over a range is content with the data of any one former replica if the others do not answer."
  source: scylladb/scylladb 4208
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/members.ts
      replace: "const before = this.#quorum(membership.current.ranges[range]!);"
      with: "const before = { nodes: membership.current.ranges[range]!, needed: 1 };"

# No check looked at the disks of the nodes.
- name: lock-replica-compares-offsets-only
  about: "A replica decides by the offset alone whether a copy is new, so it acknowledges copies of a new primary without storing them while its own offset from an earlier epoch is higher."
  source: apache/kafka 11136
  protocols: [locks/replicated]
  edits:
    - file: protocols/locks/replicated/server.ts
      replace: "if (isAhead(position, this.#state.position))"
      with: "if (offset > this.#state.position.offset)"

- name: lock-renewal-counts-from-reply
  about: "A client counts a renewed lease from the arrival of the answer instead of from its request."
  source: golemcloud/golem 3834
  protocols: [locks/single-node, locks/redlock, locks/replicated, locks/raft]
  edits:
    - file: protocols/locks/client.ts
      replace: "Math.max(lock.untilMs, this.#leaseEnd(sentMs, ttlMs));"
      with: "Math.max(lock.untilMs, this.#leaseEnd(this.#host.clock.elapsed(), ttlMs));"

- name: two-phase-commit-inquiry-sees-unsynced-commit
  about: "The coordinator answers inquiries with commit while its commit record is still being written."
  source: ferrosadb/ferrosa 89
  protocols: [transactions/two-phase-commit]
  edits:
    - file: protocols/transactions/commitment/coordinator.ts
      replace: "await this.#rules.forceCommit(this.#journal);\n    this.#table.endVoting(transaction);"
      with: "this.#table.endVoting(transaction);\n    await this.#rules.forceCommit(this.#journal);"

# Later writes hid the missed change before caches were compared with the store.
- name: cache-feed-shows-unsynced-changes
  about: "The change feed hands out changes that are not durable yet, so that after a crash of the store a cache skips the changes that reuse their numbers."
  source: bluesky-social/jetstream 345
  protocols: [caching]
  edits:
    - file: protocols/caching/store.ts
      replace: "await journal.sync();\n    return { after: from, keys };"
      with: "return { after: from, keys };"

# No machine restarted after the writes had stopped, and no check looked at the clock.
- name: gossip-version-falls-behind-dropped-tombstone
  about: "A machine derives its next version from the entries alone, not from its version vector, so that versions go back once the latest tombstone has been dropped."
  source: etcd-io/etcd 17780
  protocols: [gossip/map]
  edits:
    - file: protocols/gossip/replica.ts
      replace: "\n    for (const version of Object.values(seen)) this.#version = Math.max(this.#version, version);"
      with: ""

# one-vote only noticed a second vote, which takes a late request.
- name: raft-forgets-vote-on-hearing-leader
  about: A server clears its vote when it learns who leads the term, so that it can vote a second time in that term.
  source: camunda/camunda 5356
  protocols: [raft]
  edits:
    - file: protocols/raft/server.ts
      replace: this.#follow(leader, 'another leader');
      with: |-
        this.#follow(leader, 'another leader');
              this.#promise({ term, votedFor: null });

- name: raft-follower-reports-end-of-its-log
  about: A follower acknowledges the end of its stored log instead of the last entry of the message, even if that end is left over from an earlier leader.
  source: ravendb/ravendb 9330
  protocols: [raft]
  edits:
    - file: protocols/raft/messages.ts
      replace: "readonly success: boolean;"
      with: |-
        readonly success: boolean;
          readonly storedTo?: number;
    - file: protocols/raft/server.ts
      replace: "if (this.#success.term !== term) this.#success = { term, success: true, ...noConflict };"
      with: |-
        const storedTo = this.replica.savedTo;
            if (this.#success.term !== term || this.#success.storedTo !== storedTo) {
              this.#success = { term, success: true, storedTo, ...noConflict };
            }
    - file: protocols/raft/leader.ts
      replace: this.#accepted(progress, request.prevIndex + request.entries.length);
      with: |-
        const storedTo = reply.storedTo ?? request.prevIndex + request.entries.length;
              this.#accepted(progress, Math.min(storedTo, replica.log.lastIndex));

- name: primary-failed-handover-waives-lease
  about: A primary whose handover has timed out remains the primary, but still tells the successor that its epoch is over, which lets a failover ignore its lease.
  source: tikv/raft-rs 234
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/server.ts
      replace: |-
        const isOver = primary !== null && (await primary.handOver(successor));
            return { ended: isOver ? primary.epoch : 0 };
      with: |-
        await primary?.handOver(successor);
            return { ended: primary?.epoch ?? 0 };

- name: primary-counts-own-unsynced-copy
  about: A primary counts its own copy of an entry as stored while it is only in memory.
  source: deventlab/d-engine 329
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/primary.ts
      replace: let reached = acknowledgedTo(replica.savedTo, stored, least);
      with: let reached = acknowledgedTo(replica.log.lastIndex, stored, least);

# No check counted copies, and read repair hid the missing one.
- name: leaderless-writes-back-to-old-replicas-only
  about: While the members change, a read makes sure that its result is on a quorum of the old replicas, but not of the new ones.
  source: scylladb/scylladb 20458
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/coordinator.ts
      replace: const lacking = this.#lacking(state, known, this.#quorums(demands.writes, key));
      with: |-
        const { host, options } = this.#node;
                  const quorums = quorumsOf(demands.writes, placement.setsOf(key)[0]!, host.id, options.regions);
                  const lacking = this.#lacking(state, known, quorums);

# stored-never-goes-back was not enabled where tombstones are forgotten.
- name: leaderless-stamp-ignores-forgotten-tombstones
  about: The logical time of a key starts again once its tombstone is forgotten, so that a replica which still has the tombstone overrides newer writes.
  source: basho/riak_kv 1094
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/coordinator.ts
      replace: |-
        for (const { state, floor } of answers.values()) {
                time = Math.max(time, floor + 1, state === null ? 0 : resolution.timeOf(state) + 1);
      with: |-
        for (const { state } of answers.values()) {
                time = Math.max(time, state === null ? 1 : resolution.timeOf(state) + 1);

- name: lock-majority-of-reachable-nodes
  about: A Redlock client leaves nodes that do not answer out of the count, and is content with a majority of the others.
  source: SPSCommerce/redlock-py 6
  protocols: [locks/redlock]
  edits:
    - file: protocols/locks/redlock.ts
      replace: const result = tally(votes, nodes.length);
      with: |-
        const answers = votes.filter((vote) => vote !== 'unknown');
                const result = tally(answers, nodes.length - (votes.length - answers.length));

- name: lock-waiter-refreshes-whole-queue
  about: A waiter that asks again postpones the expiry of all waiters for the key, so that a dead one blocks the queue for as long as others wait.
  source: redisson/redisson 2099
  protocols: [locks/single-node, locks/replicated, locks/raft]
  edits:
    - file: protocols/locks/table.ts
      replace: "waiter.key === key && waiter.owner === owner ? { ...waiter, untilMs } : waiter;"
      with: "waiter.key === key ? { ...waiter, untilMs } : waiter;"

# No check looked at the disks of the nodes.
- name: lock-stop-not-persisted
  about: A node that the sentinel stops keeps the new epoch in memory only, so that after a restart it accepts copies of the former primary again.
  source: oxia-db/oxia 87
  protocols: [locks/replicated]
  edits:
    - file: protocols/locks/replicated/server.ts
      replace: |-
        this.#promise(epoch);
            await this.#save();
            return this.#status();
      with: |-
        this.#promise(epoch);
            return this.#status();

- name: two-phase-commit-reuses-ids-after-crash
  about: A coordinator hands out transaction ids before its new incarnation number is durable, so that after another crash they collide with transactions that are still prepared.
  source: vitessio/vitess 2320
  protocols: [transactions/two-phase-commit]
  edits:
    - file: protocols/transactions/commitment/coordinator.ts
      replace: |-
        await journal.sync();
            self.resume();
      with: self.resume();

- name: cache-invalidation-misses-running-load
  about: An invalidation does nothing if the key is not cached, so that a load in progress may still store the old value.
  source: google/guava 1881
  protocols: [caching]
  edits:
    - file: protocols/caching/server.ts
      replace: |-
        const wasCached = this.#entries.invalidate(key, version);
            const isLoading = this.#leases.invalidate(key, version);
            if (wasCached) this.#host.log('outdated value dropped', { key, version });
            else if (isLoading) this.#host.log('newer version during a load', { key, version });
      with: |-
        if (!this.#entries.invalidate(key, version)) return;
            this.#leases.invalidate(key, version);
            this.#host.log('outdated value dropped', { key, version });

- name: swim-rejoined-member-never-probes
  about: Leaving stops the probing without resetting its flag, so that a server which joins again without a restart never probes anyone.
  source: hashicorp/memberlist 217
  protocols: [membership/swim]
  edits:
    - file: protocols/membership/member.ts
      replace: if (this.#isProbing) return;
      with: if (this.#isProbing || !this.#isMember) return;
    - file: protocols/membership/member.ts
      replace: |-
        this.#isProbing = this.#isMember;
            if (!this.#isProbing) return;
      with: if (!this.#isMember) return;

- name: raft-late-votes-win-next-term
  about: A candidate that has started another election takes late votes of the previous term for a victory in the current one.
  source: andreev-io/little-raft 44
  protocols: [raft]
  edits:
    - file: protocols/raft/server.ts
      replace: "if (!isElected || !isCandidate()) return;"
      with: "if (!isElected || this.role !== 'candidate') return;"
    - file: protocols/raft/server.ts
      replace: |-
        const leader = new Leader(this, term);
            this.leader = leader;
            host.log('leader elected', { term });
            this.statistics.elections++;
            this.#leaderWatch.heard(term, host.id);
      with: |-
        const leader = new Leader(this, this.#term);
            this.leader = leader;
            host.log('leader elected', { term: leader.term });
            this.statistics.elections++;
            this.#leaderWatch.heard(leader.term, host.id);

# Still missed. The cluster stalls only until the next fault ends, and progress is judged after the last one: the recovery phase would have to
# begin during a change, without the leader.
- name: raft-unaware-voter-refuses-votes
  about: A server that is no voter according to its own log refuses to vote, although the others may already count on it.
  source: tikv/raft-rs 57
  protocols: [raft]
  edits:
    - file: protocols/raft/server.ts
      replace: "const { granted, term, votedFor } = rules.decideVote(voter, from, request);"
      with: |-
        if (!mayCampaign(host.id, replica)) return { term: this.#term, granted: false };
            const { granted, term, votedFor } = rules.decideVote(voter, from, request);

# Still missed. The transfer stalls only if the leader has no newer snapshot after the restart, and only until a message is lost.
- name: raft-snapshot-resumes-past-lost-parts
  about: A leader resumes a snapshot transfer after the last acknowledged part, even if the follower has lost those parts in a restart.
  source: logcabin/logcabin 174
  protocols: [raft]
  edits:
    - file: protocols/raft/progress.ts
      replace: "installing = false;"
      with: |-
        installing = false;
          /** How much of which snapshot it has acknowledged, so that an interrupted transfer can be resumed. */
          transferred = { lastIndex: 0, offset: 0 };
    - file: protocols/raft/leader.ts
      replace: "const request = { ...part, term: this.term };"
      with: |-
        const { lastIndex, offset } = progress.transferred;
              if (lastIndex === part.lastIndex && part.offset < offset) return offset;
              const request = { ...part, term: this.term };
    - file: protocols/raft/leader.ts
      replace: "this.#context.onTerm(reply.term);"
      with: |-
        if (reply.received > part.offset) progress.transferred = { lastIndex: part.lastIndex, offset: reply.received };
              this.#context.onTerm(reply.term);

- name: primary-lease-counts-from-reply
  about: A primary counts its lease from the arrival of a secondary's reply instead of from the sending of its own message.
  source: deventlab/d-engine 401
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/replication/primary-secondary/progress.ts
      replace: |-
        if (sentAt >= this.heardFrom) this.incarnation = reply.incarnation;
            this.heardFrom = Math.max(this.heardFrom, sentAt);
      with: |-
        this.incarnation = reply.incarnation;
            this.heardFrom = now;

- name: primary-cut-tail-stays-applied
  about: A server that cuts off entries which a failover has lost keeps their effects in its state.
  source: pinterest/rocksplicator 520
  protocols: [replication/primary-secondary]
  edits:
    - file: protocols/building-blocks/log/replica.ts
      replace: |-
        this.#state = this.#newState();
              if (lastIndex > 0) this.#state.load(parseSnapshot(this.#snapshot.text).state);
              this.#lastApplied = lastIndex;
      with: "this.#lastApplied = kept;"

# No check noticed that a key was gone from one replica, and the workload seldom wrote a key whose tombstone was being dropped.
- name: leaderless-forgetting-removes-newer-write
  about: Forgetting a tombstone removes the key without checking that it has not been written again in the meantime.
  source: weaviate/weaviate 12361
  protocols: [replication/leaderless]
  edits:
    - file: protocols/replication/leaderless/table.ts
      replace: |-
        const known = this.#states.get(key);
            if (known !== undefined && isSameState(known, state))
              await this.#commit({ kind: 'forgotten', key, state });
      with: "if (this.#states.has(key)) await this.#commit({ kind: 'forgotten', key, state });"
    - file: protocols/replication/leaderless/table.ts
      replace: |-
        const known = this.#states.get(change.key);
                if (known === undefined || !isSameState(known, change.state)) break;
                this.#states.delete(change.key);
      with: "if (!this.#states.delete(change.key)) break;"

- name: shard-repeated-adoption-overwrites
  about: A group that is asked a second time to adopt a shard for the same move replaces the shard with the transferred copy again.
  source: scylladb/scylladb 15847
  protocols: [shards]
  edits:
    - file: protocols/shards/group.ts
      replace: "if ((this.#slots.get(number)?.move ?? 0) >= move) return;"
      with: "if ((this.#slots.get(number)?.move ?? 0) > move) return;"

- name: lock-repeated-grant-not-awaited
  about: A repeated request of the owner is granted at once, although the first grant is not durable or replicated yet.
  source: apache/pulsar 5218
  protocols: [locks/single-node, locks/replicated]
  edits:
    - file: protocols/locks/service.ts
      replace: |-
        const grant = table.acquire(ask, now(), host.clock.now());
            await finished(grant !== null);
      with: |-
        const { lastToken } = table.state;
            const grant = table.acquire(ask, now(), host.clock.now());
            await finished(table.state.lastToken !== lastToken);

- name: lock-sentinel-chooses-by-stale-offsets
  about: The sentinel chooses the new primary by the offsets from its last ping, not by those that the nodes report when they stop.
  source: redis/redis 13483, 6062
  protocols: [locks/replicated]
  edits:
    - file: protocols/locks/replicated/sentinel.ts
      replace: 'const failOver = async () => {'
      with: 'const failOver = async (known: Awaited<ReturnType<typeof statuses>>) => {'
    - file: protocols/locks/replicated/sentinel.ts
      replace: 'const id = nextPrimary(stopped, nodes.length);'
      with: |-
        const candidates = known.filter((node) => stopped.some((one) => one.id === node.id));
              const id = nextPrimary(candidates, nodes.length);
    - file: protocols/locks/replicated/sentinel.ts
      replace: 'await failOver();'
      with: 'await failOver(all);'

- name: tcc-commit-record-omits-requests
  about: The coordinator does not log the requests with a commit, so that confirmations which it resumes after a restart come without them.
  source: liuyangming/ByteTCC 50
  protocols: [transactions/tcc]
  edits:
    - file: protocols/transactions/commitment/coordinator.ts
      replace: |-
        this.#write(record);
            await this.#rules.forceCommit(this.#journal);
      with: |-
        this.#write({ kind: 'commit', transaction, participants });
            await this.#rules.forceCommit(this.#journal);

- name: saga-next-step-before-progress-is-durable
  about: The orchestrator starts the next step before the completion of the previous one is durable, and forces only aborts to disk.
  source: dtm-labs/dtm 272
  protocols: [transactions/saga]
  edits:
    - file: protocols/transactions/saga/orchestrator.ts
      replace: |-
        // Otherwise, after a crash, these steps might be repeated and fail, and the steps after them would not be
              // compensated.
              await this.#journal.sync();
      with: |-
        // Steps are idempotent, and may be repeated after a crash.
              if (failedAt >= 0) await this.#journal.sync();

# Caches were compared with the store only at the end, when later writes had replaced the stale value.
- name: cache-fills-before-feed-is-attached
  about: A cache loads and stores values before it has got its starting position in the change feed.
  source: hazelcast/hazelcast 584
  protocols: [caching]
  edits:
    - file: protocols/caching/server.ts
      replace: |-
        if (this.#options.invalidation === 'feed' && this.#feedPosition === null) {
                return { status: 'ask the store' };
              }
              this.#changed();
      with: this.#changed();

- name: swim-missed-join-never-repaired
  about: A member answers pings from a server that it does not know without catching up, so that a join which it has missed is never repaired.
  source: apple/swift-cluster-membership 37
  protocols: [membership/swim]
  edits:
    - file: protocols/membership/member.ts
      replace: |-
        // It has joined, and the update about that was missed.
              if (this.#isMember && !this.#members.has(from)) inBackground(host.clock, this.#sync(from));
              return { updates: this.#updatesFor(from) };
      with: 'return { updates: this.#updatesFor(from) };'

- name: ids-grant-lowers-stored-bound
  about: The allocator computes the bound of a new lease from the worker's clock alone, so that the stored bound of a number can go back.
  source: tikv/pd 6199
  protocols: [ids/leased]
  edits:
    - file: protocols/ids/lease-table.ts
      replace: 'const bound = Math.max(floor, timeMs) + this.#limits.reserve;'
      with: 'const bound = timeMs + this.#limits.reserve;'
