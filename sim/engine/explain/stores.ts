/** Adds to the statements of a counterexample what the stores have done about them: keys that expired, and messages to subscribers. */
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

type Statement = TraceEventOf<'statement'>;
type Expiry = TraceEventOf<'expiry'>;
type Push = TraceEventOf<'push'>;

/** Of each, the latest are kept. */
const expiriesMax = 6;
const pushesMax = 16;

const inOrder = (candidates: readonly Candidate[]): Candidate[] =>
  candidates.toSorted((left, right) => left.step.atUs - right.step.atUs || left.seq - right.seq);

const candidateOf = (event: Expiry | Push): Candidate => ({
  step: { type: 'event', atUs: event.atUs, event },
  seq: event.seq,
  score: 0,
});

/** The steps that were chosen and those that they bring with them, in the order of time. */
export function withEventsInStores(
  chosen: readonly Candidate[],
  { trace, record }: Pick<Scene, 'trace'> & { readonly record: Pick<Scene['record'], 'trace'> },
): Candidate[] {
  const shown = chosen.flatMap(({ step }) =>
    step.type === 'event' && step.event.type === 'statement' ? step.event : [],
  );
  if (shown.length === 0) return inOrder(chosen);
  const statements = trace.filter((event) => event.type === 'statement');
  const pushes = trace.filter((event) => event.type === 'push');
  const sent = pushes.filter(({ stage }) => stage === 'sent');
  const expiries = expiriesAround(shown, trace).slice(-expiriesMax);
  // A commit sends the notifications of its transaction, whether or not it is shown.
  const operations = new Set(shown.flatMap(({ task }) => task.operation ?? []));
  const ofRequests = statements.filter(({ task }) => operations.has(task.operation!));
  const instants = new Set([...shown, ...ofRequests, ...expiries].map(({ host, atUs }) => `${host} ${atUs}`));
  const caused = new Set(shown.flatMap((statement) => laterPushesOf(statement, sent)));
  const idOf = ({ service, connection, offset }: Push) => `${service} ${connection} ${offset}`;
  // A receipt replaces the entry of its sending.
  const latest = new Map(pushes.map((push) => [idOf(push), push]));
  const fates = sent
    .filter(
      (push) => caused.has(push) || (push.kind !== 'change' && instants.has(`${push.host} ${push.atUs}`)),
    )
    .slice(-pushesMax)
    .map((push) => latest.get(idOf(push))!);
  return withCopiesJoined(
    inOrder([
      ...chosen.map((candidate) => withMissed(candidate, record.trace)),
      ...expiries.map(candidateOf),
      // The server may write to a subscriber before it answers the publisher.
      ...fates.map((push) => ({ ...candidateOf(push), ...(push.stage === 'sent' && { seq: trace.length }) })),
    ]),
  );
}

/** The expiries that end what a shown statement has written, or that a shown statement is the first to run into. */
function expiriesAround(shown: readonly Statement[], trace: readonly TraceEvent[]): Expiry[] {
  const seqs = new Set(shown.map(({ seq }) => seq));
  const found = new Set<Expiry>();
  /** By key, since it was last written: whether that write is shown, and whether the key has expired. */
  const keys = new Map<string, { isShown: boolean; expiry?: Expiry }>();
  for (const event of trace) {
    if (event.type === 'expiry') {
      const name = `${event.host}/${event.key}`;
      if (keys.get(name)?.isShown) found.add(event);
      keys.set(name, { isShown: false, expiry: event });
    }
    if (event.type !== 'statement' || event.store !== 'redis') continue;
    const isShown = seqs.has(event.seq);
    const written = event.scriptWrites?.flatMap(({ keys }) => keys.map((key) => `${event.host}/${key}`));
    for (const name of isShown ? [...event.reads, ...event.writes, ...(written ?? [])] : []) {
      const { expiry } = keys.get(name) ?? {};
      if (expiry !== undefined) found.add(expiry);
    }
    for (const name of written ?? (event.isIneffective ? [] : event.writes)) keys.set(name, { isShown });
  }
  return [...found].sort((left, right) => left.seq - right.seq);
}

/**
 * For each connection, the push that carries what a statement has published or written. It may be sent much later: by a replica, by
 * logical replication, or to a listener that was in a transaction. Of the changes of a table, it is the first with the most equal values.
 */
function laterPushesOf(statement: Statement, sent: readonly Push[]): Push[] {
  const { host, atUs, overlapsFromUs = atUs, writes, published = [] } = statement;
  const values = new Set(statement.values?.map(({ value }) => value));
  const equalIn = (push: Push) => push.values?.filter(({ value }) => values.has(value)).length ?? 0;
  const ids = statement.values?.filter(({ column }) => column === 'id') ?? [];
  const isOfOtherRow = (push: Push) =>
    ids.length > 0 && push.values?.some(({ column, value }) => column === 'id' && !values.has(value));
  const carries = (push: Push) => {
    switch (push.kind) {
      case 'message':
        return push.host !== host && published.some((message) => isSame(message, push));
      case 'notification':
        return push.host === host && values.has(push.channel);
      case 'change':
        return (
          writes.includes(`${push.host}/${push.channel}`) &&
          (values.size === 0 || equalIn(push) > 0) &&
          !isOfOtherRow(push)
        );
    }
  };
  const byConnection = Map.groupBy(
    sent.filter((push) => push.atUs >= overlapsFromUs && carries(push)),
    ({ service, connection }) => `${service} ${connection}`,
  );
  return [...byConnection.values()].map((pushes) =>
    pushes.reduce((best, push) => (equalIn(push) > equalIn(best) ? push : best)),
  );
}

const isSame = (left: Pick<Push, 'channel' | 'text'>, right: Pick<Push, 'channel' | 'text'>): boolean =>
  left.channel === right.channel && left.text === right.text;

/** Notes on a statement who has not been sent its messages. A server sends them at once, and its replicas later. */
function withMissed(candidate: Candidate, trace: readonly TraceEvent[]): Candidate {
  const { step } = candidate;
  if (step.type !== 'event' || step.event.type !== 'statement') return candidate;
  const { host, atUs, published = [] } = step.event;
  for (const message of published) {
    const [subscribers, receivers] = [new Set<string>(), new Set<string>()];
    for (const event of trace) {
      if (event.type === 'statement' && event.host === host && event.subscribed?.includes(message.channel))
        subscribers.add(event.client);
      if (event.type !== 'push' || event.stage !== 'sent' || event.channel !== message.channel) continue;
      if (event.host === host) subscribers.add(event.client);
      if (isSame(event, message) && (event.host === host ? event.atUs === atUs : event.atUs >= atUs))
        receivers.add(event.client);
    }
    const missed = { byAll: receivers.size === 0, by: [...subscribers].filter((id) => !receivers.has(id)) };
    if (missed.byAll || missed.by.length > 0) return { ...candidate, step: { ...step, missed } };
  }
  return candidate;
}

/** Makes one step of a message that reaches several subscribers with nothing in between. */
function withCopiesJoined(candidates: readonly Candidate[]): Candidate[] {
  const joined: Candidate[] = [];
  for (const candidate of candidates) {
    const [{ step }, last] = [candidate, joined.at(-1)];
    const before = last?.step.type === 'event' ? last.step : undefined;
    if (step.type === 'event' && step.event.type === 'push' && before?.event.type === 'push') {
      const { event, copies = [] } = before;
      const { stage, sentUs, client } = step.event;
      const isCopy = isSame(event, step.event) && event.stage === stage && event.sentUs === sentUs;
      if (isCopy && [event, ...copies].every((copy) => copy.client !== client)) {
        joined[joined.length - 1] = { ...last!, step: { ...before, copies: [...copies, step.event] } };
        continue;
      }
    }
    joined.push(candidate);
  }
  return joined;
}
