/** The usual mistakes behind races and wrong end states, and their usual fixes. `web/docs/patterns.md` has examples of the main ones. */

import type { Remedy } from '../../reports/words/plugin.ts';
import type { RequestPattern } from '../../sim/http/explain/patterns.ts';
import type { Pattern } from '../explain/patterns.ts';

const inMemory =
  'No database read is stale, so check the state that you keep in memory: read and change it without an await in between, or hold a mutex. Copies of a program do not share their memory or their mutexes.';
const onFiles =
  'Hold a lock from the read to the write. To create a file only once, open it with the flag "wx".';
const behindCalls =
  'The data is in another service, so let that service decide: ask it to check and change the data in one call, or send the version that you read (If-Match) and start over if it refuses.';

const withoutTheRest = { committed: ', but not the writes that belong with it' };

export const remedies: Readonly<Record<Exclude<Pattern, RequestPattern>, Remedy>> = {
  'check-then-act': {
    about: 'A request checks something and then acts on it, but another request changes it in between.',
    fix: 'Let the database decide: use a unique constraint with ON CONFLICT, or put the condition in the WHERE clause of the write and check its row count. If the check counts or sums rows, lock their parent row first, with SELECT … FOR UPDATE in a transaction.',
    elsewhere: {
      redis:
        'Check and change in one command (SET … NX, GETDEL, or INCR and then look at its result), or in a Lua script.',
      file: onFiles,
      call: behindCalls,
      memory: inMemory,
    },
  },
  'lost update': {
    about:
      'A request writes a value that it has computed from an earlier read, and so overwrites what another request wrote in between.',
    fix: 'Compute the value in the statement (SET n = n + 1) and write only the columns that change. If the row always exists, you can also read it with SELECT … FOR UPDATE in a transaction, or check a version column.',
    elsewhere: {
      redis:
        'Use a command that changes the value in place (INCRBY, HSET, RPUSH), a Lua script, or WATCH with MULTI.',
      file: onFiles,
      call: behindCalls,
      memory: inMemory,
    },
  },
  'write skew': {
    about:
      'Two requests check the same rule and then change different rows, so neither has to wait for the other.',
    fix: 'In a transaction, lock all rows that the rule depends on, or their parent, with SELECT … FOR UPDATE. Or use SERIALIZABLE and retry.',
    elsewhere: {
      redis:
        'Check the rule and make the change in one Lua script, or WATCH every key that the rule depends on.',
      file: onFiles,
      call: 'The data is in another service, so let that service check the rule and make the change in one call.',
    },
  },
  'missing transaction': {
    about: 'A request makes several writes that belong together, but each takes effect separately.',
    fix: 'Make all of them in one transaction, on one connection.',
    elsewhere: {
      redis: 'Send all of them in one MULTI, or in a Lua script.',
      file: 'Write a new file, sync it, and rename it over the old one.',
      call: 'Ask the other service to make all of them in one call, or record the intent first and retry until all are done.',
      memory: "Store all of a request's changes in one step, before sending the response.",
    },
    consequences: withoutTheRest,
    needsNoRead: true,
  },
  'leftover file': {
    about:
      'A fault leaves a lock or an unfinished file behind, and a later request trips over it. The restart before that request only rules out differences in memory.',
    fix: 'Remove such files in a finally block and at start-up, or take over a lock whose owner is gone. Write data under a new temporary name, rename it when it is complete, and let readers skip such names.',
  },
  'error after a write': {
    about:
      'The client is told that its request has failed, but the data has changed. If it tries again, the change happens twice.',
    fix: 'Fix the exception. Make the writes in one transaction, and commit it after everything that can fail.',
  },
  'serialization failure': {
    about:
      'The database aborted a transaction to keep the data consistent, and the program returned a server error instead of retrying.',
    fix: 'Retry the whole transaction after SQLSTATE 40001.',
  },
  'job taken twice': {
    about: 'Two workers see the same job before either has claimed it.',
    fix: 'Claim a job and read it in one step: SELECT … FOR UPDATE SKIP LOCKED in a transaction, or an UPDATE with RETURNING that checks the status.',
    elsewhere: {
      redis: 'Claim a job and read it in one command, such as LMOVE or XREADGROUP.',
      file: 'Claim a job by renaming its file, and only read it if that has succeeded.',
      call: 'Let the service that keeps the jobs hand one out and mark it as taken in the same call.',
    },
  },
  'stale cache': {
    about: 'A request puts an old value into the cache after another request has invalidated it.',
    fix: 'Invalidate after the commit, not before it. To guard against a slow reader, store a version with the value and never replace a newer one.',
  },
  'stale replica': {
    about: 'Each replica keeps a copy of the data in its own memory, and a write does not reach all copies.',
    fix: 'After the commit, publish an invalidation that every replica hears, and clear the whole cache when that subscription is interrupted. Or keep the cache in a store that all replicas share.',
  },
  'cache stampede': {
    about:
      'Nothing is in the cache until a load has finished, so every read that arrives meanwhile starts its own.',
    fix: 'Keep the promise of the load in a map while it runs, and let other reads of that key await it. Use the same map for refreshing an entry that has expired.',
  },
  'dual write': {
    about: 'A request changes two systems one after the other, and the second change can fail or be cut off.',
    fix: 'Commit the intent together with the data (a transactional outbox), and let a worker repeat the other write with an idempotency key.',
    consequences: withoutTheRest,
  },
  'unsafe retry': {
    about:
      'A client, a worker or a webhook repeats a request, and the second attempt does not account for the first.',
    fix: 'Store an idempotency key, or the id of the event, under a unique constraint, in the same transaction as the effect, and answer retries with the stored result. If your code retries a call, send the same idempotency key with each attempt.',
  },
  'repeated effect': {
    about:
      'A step is tried again because its outcome is unknown, although the first attempt has taken effect.',
    fix: 'Send the same idempotency key with each attempt, such as the id of the order. The receiver stores it under a unique constraint, in the same statement or transaction as the effect.',
  },
  'lost work': {
    about:
      'The client is told of a success, but after the fault nothing remembers the rest of the work, or nothing takes it up again.',
    fix: 'Commit the job together with the data (an outbox), mark it as done only after its effect, and retry it until then. If a lease makes the retry wait longer than skerry did, give the request that time, as in background: 2h.',
  },
  'skipped retry': {
    about:
      'The work is tried again, but takes the data from its unfinished first attempt as proof that all is done.',
    fix: 'Let a retry resume: look at how far the first attempt got, and carry out the remaining steps, including the message to the next service. Each of them must be safe to repeat.',
  },
  'late write': {
    about: 'Every step is carried out, but an early one writes last, and sets the data back.',
    fix: 'Write a status before you start the step that follows it, and only let it move forward: put the expected status in the WHERE clause.',
  },
  'partial write': {
    about: 'The work stops between two steps, and no transaction can span both.',
    fix: 'Commit the intent with the first step (an outbox, or a status). Let a worker find what is unfinished, and retry either the remaining steps or their compensation until that succeeds. If such a worker runs rarely, give the request its interval, as in background: 2h.',
  },
  'endless work': {
    about: 'A step is tried again and again, and the next attempt is no likelier to end the work.',
    fix: 'Treat "already done" as a success, and do not let one job block the others. Give up on a job that cannot succeed: compensate it, or move it to a dead-letter queue. If the work simply takes that long, give the request its time, as in background: 2h.',
  },
  compensation: {
    about:
      'The system has reacted to the fault, but the result is neither that of the whole work nor that of none.',
    fix: 'If the state is wrong, also compensate the steps whose outcome is unknown, and retry the compensation until it succeeds. It must also stop a request that is still on its way. If the state is right, accept it.',
  },
  'endless refusal': {
    about: 'A request takes a slot, a lock or a unit of a counter, and on one path it never gives that back.',
    fix: 'Give it back in a finally block, also when the request is refused, fails or loses its client. A lock or counter outside the process needs an expiry, set in the same command, since a crash skips that block.',
  },
};

/** What a statement does, by its role in a counterexample. */
export const roleNotes: Readonly<Record<string, string>> = {
  'stale read': 'reads data that is about to change',
  change: 'changes that data',
  'stale write': 'acts on what it read, which is now stale',
  'early write': 'does this before its own change is committed',
  write: 'changes data that the other request uses',
  committed: 'makes this change permanent',
  failed: 'fails to make this change',
  'cached read': 'reads data that its replica then keeps',
  hit: 'meets the fault here',
  repeated: 'makes this change again',
  retried: 'keeps trying this',
  skips: 'tries again, finds what its first attempt has written, and does nothing more',
  overwrites: 'overwrites the result of later steps',
  load: 'loads the entry',
  'repeated load': 'loads it, too',
};
