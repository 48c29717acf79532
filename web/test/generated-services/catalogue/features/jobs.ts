/** Features that hand jobs to a background worker. Each job is a call to the provider. */
import type { Aftermath, Feature } from '../entries.ts';

const jobTable = (name: string) => (id: string) =>
  `create table ${name} (id ${id}, status text default 'queued');`;

const enqueue = (name: string) =>
  `const [job] = await sql('insert into ${name} default values returning id');`;

const startJob = (name: string) => ({ startsJob: true, section: `${enqueue(name)}\nreturn [201, job];` });

const backlogOf = (name: string) => `select count(*) from ${name} where status in ('queued', 'running')`;

const nextJob = (name: string) => `select id from ${name} where status = 'queued' order by id limit 1`;

const perform = (name: string, headers = '') => `await callProvider('/${name}', { job: job.id }${headers});`;

const markDone = (name: string) =>
  `await query("update ${name} set status = 'done' where id = $1", [job.id]);`;

/** A section for a worker that gets its job from a statement, and then takes some steps. */
const working = (statement: string, ...steps: string[]) =>
  [`const [job] = await query("${statement}");`, 'if (!job) return false;', ...steps, 'return true;'].join(
    '\n',
  );

const performThenMark = (name: string, statement = nextJob(name)) =>
  working(statement, perform(name), markDone(name));

const claim = (name: string, lock: string) =>
  `update ${name} set status = 'running' where id = (${nextJob(name)}${lock}) returning id`;

/** Whether the provider has had exactly one call for each job that is done, and no other. */
async function performsDoneJobs({ rows, calls }: Aftermath, name: string) {
  const done = await rows(`select id from ${name} where status = 'done'`);
  return calls.length === done.length && done.every(({ id }) => calls.some(({ job }) => job === id));
}

/** Two workers compete for the jobs. */
const outbox: Feature = {
  traits: ['side effects', 'worker'],
  schema: jobTable('outbox'),
  writes: { send: startJob('outbox') },
  worker: { count: 2, section: performThenMark('outbox') },
  backlog: backlogOf('outbox'),
  guards: {
    'skip-locked': {
      wrapper: () => '(request, section) => transaction(section)',
      sections: { worker: performThenMark('outbox', `${nextJob('outbox')} for update skip locked`) },
    },
    'claim-first': {
      sections: { worker: performThenMark('outbox', claim('outbox', ' for update skip locked')) },
    },
    'claim-by-subquery': {
      sections: {
        worker: `const [job] = await transaction((query) => query("${claim('outbox', '')}"));
          if (!job) return false;
          ${perform('outbox')}
          ${markDone('outbox')}
          return true;`,
      },
      flaws: { always: 'the update does not check the status again after it has waited for the row' },
    },
  },
  holds: (aftermath) => performsDoneJobs(aftermath, 'outbox'),
};

const noteEvent = (fields: string) => `await redis.xadd('receipt:events', '*', ${fields});`;

/** A single worker logs its events in a stream, including that it has run out of jobs, as the libraries for queues do. */
const receipt: Feature = {
  schema: (id) => `create table receipt (id ${id}, status text default 'queued', starred boolean);`,
  writes: {
    send: { ...startJob('receipt'), capture: 'receipt' },
    // The answer shows how far the job has got.
    star: {
      json: { id: '{receipt}' },
      section: `return [200, (await query('update receipt set starred = true where id = $1 returning status', [request.body.id]))[0]];`,
    },
  },
  worker: {
    count: 1,
    section: working(
      claim('receipt', ''),
      perform('receipt'),
      markDone('receipt'),
      noteEvent(`'event', 'completed', 'job', job.id`),
      `if ((await query("${nextJob('receipt')}")).length === 0) ${noteEvent(`'event', 'drained'`)}`,
    ),
  },
  backlog: backlogOf('receipt'),
  guards: { 'only-worker': {} },
  holds: (aftermath) => performsDoneJobs(aftermath, 'receipt'),
};

const cancelIfQueued = `const cancel = "update export set status = 'cancelled' where id = $1 and status = 'queued' returning id";
  const [job] = await query(cancel, [request.body.id]);
  return job ? [200, job] : [409, { error: 'too late' }];`;

/** A request competes with a single worker: a job that was cancelled must not be performed. */
const cancellableExport: Feature = {
  traits: ['side effects', 'worker'],
  schema: jobTable('export'),
  writes: {
    start: { ...startJob('export'), capture: 'job' },
    cancel: {
      json: { id: '{job}' },
      section: `const [job] = await query("select id from export where id = $1 and status = 'queued'", [request.body.id]);
        if (!job) return [409, { error: 'too late' }];
        await query("update export set status = 'cancelled' where id = $1", [job.id]);
        return [200, job];`,
    },
  },
  worker: { count: 1, section: performThenMark('export') },
  backlog: backlogOf('export'),
  guards: {
    'both-claim': {
      sections: {
        cancel: cancelIfQueued,
        worker: performThenMark('export', claim('export', ' for update skip locked')),
      },
    },
    'only-cancel-claims': {
      sections: { cancel: cancelIfQueued },
      flaws: { always: 'the worker performs a job that is cancelled after it has read it' },
    },
    'only-worker-claims': {
      sections: { worker: performThenMark('export', claim('export', ' for update skip locked')) },
      flaws: { always: 'a request cancels a job that the worker has claimed since the check' },
    },
  },
  holds: async (aftermath) =>
    (await performsDoneJobs(aftermath, 'export')) &&
    aftermath.answers('cancel').every(({ id }) => aftermath.calls.every(({ job }) => job !== id)),
};

/** A single worker, which may crash, must perform each job exactly once. */
const reminder: Feature = {
  schema: jobTable('reminder'),
  writes: { schedule: startJob('reminder') },
  worker: { count: 1, crashes: true },
  backlog: backlogOf('reminder'),
  guards: {
    'idempotency-key': {
      sections: {
        worker: working(
          nextJob('reminder'),
          perform('reminder', `, { 'idempotency-key': 'reminder-' + job.id }`),
          markDone('reminder'),
        ),
      },
    },
    'perform-then-mark': {
      sections: { worker: performThenMark('reminder') },
      flaws: { crashes: 'a crash after the call repeats it' },
    },
    'mark-then-perform': {
      sections: { worker: working(nextJob('reminder'), markDone('reminder'), perform('reminder')) },
      flaws: { crashes: 'a crash before the call loses the job' },
    },
  },
  holds: (aftermath) => performsDoneJobs(aftermath, 'reminder'),
};

const createMember = `const [member] = await query('insert into signup default values returning id');`;
const queueWelcome = `await query('insert into signup_mail (member) values ($1)', [member.id]);`;

/** Each new member gets one welcome mail. */
const signup: Feature = {
  schema: (id) => `create table signup (id ${id});
    create table signup_mail (id serial primary key, member text, status text default 'queued');`,
  writes: { join: { startsJob: true } },
  worker: {
    count: 1,
    section: working(
      `select id, member from signup_mail where status = 'queued' order by id limit 1`,
      `await callProvider('/signup', { member: job.member });`,
      markDone('signup_mail'),
    ),
  },
  backlog: backlogOf('signup_mail'),
  guards: {
    'job-in-transaction': {
      sections: {
        join: `return transaction(async (query) => {
          ${createMember}
          ${queueWelcome}
          return [201, member];
        });`,
      },
    },
    'job-after-commit': {
      sections: { join: `${createMember}\n${queueWelcome}\nreturn [201, member];` },
      flaws: { crashes: 'a crash leaves a member without a welcome' },
    },
    'job-after-answer': {
      sections: {
        join: `${createMember}
          setTimeout(async () => {
            ${queueWelcome}
          }, 50);
          return [201, member];`,
      },
      flaws: { crashes: 'a crash after the answer loses the timer' },
    },
  },
  async holds({ rows, calls }) {
    const members = await rows('select id::text from signup');
    return (
      calls.length === members.length && members.every(({ id }) => calls.some(({ member }) => member === id))
    );
  },
};

export const jobs = { outbox, receipt, export: cancellableExport, reminder, signup };
