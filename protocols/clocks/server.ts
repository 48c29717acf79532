import { nothing, object, text } from '../building-blocks/shape.ts';
import type { Host, Message } from '../host.ts';
import { DurableClock } from './durable-clock.ts';
import type { LogicalClock, Reading } from './logical-clock.ts';
import { type ClockEvent, type ClockView, type ClockWire, clockView, recentMax } from './messages.ts';
import { timestampText } from './timestamp-text.ts';

/** A server with a logical clock. For each event that a client requests, it sends a message to a random peer. */
export const clockServer =
  <Timestamp extends Message>(clock: LogicalClock<Timestamp>) =>
  async (host: Host<ClockWire<Timestamp>>): Promise<void> => {
    const durable = await DurableClock.open(host.disk, 'clock', clock);
    const others = host.peers.filter((peer) => peer !== host.id);
    const recent: ClockEvent<Timestamp>[] = [];
    const view: { -readonly [K in keyof ClockView<Timestamp>]: ClockView<Timestamp>[K] } = {
      clock: clock.name,
      life: host.random.below(2 ** 32, 'life'),
      timestamp: null,
      physicalUsMax: 0,
      count: 0,
      recent,
      ignored: 0,
    };
    clockView.mark(view);
    host.expose(() => view);
    if (durable.bound !== null) {
      host.log('clock resumed', { from: timestampText(durable.last), bound: timestampText(durable.bound) });
    }

    const read = (): Reading => {
      const physicalUs = Math.round(host.clock.now() * 1000);
      view.physicalUsMax = Math.max(view.physicalUsMax, physicalUs);
      return { host: host.id, physicalUs };
    };
    const record = (timestamp: Timestamp, cause?: ClockEvent<Timestamp>['cause']): ClockEvent<Timestamp> => {
      view.count++;
      view.timestamp = timestamp;
      const event = { name: `${host.id}/${view.life}/${view.count}`, timestamp, ...(cause && { cause }) };
      recent.push(event);
      if (recent.length > recentMax) recent.shift();
      return event;
    };

    host.accept({ stamp: nothing, note: object({ name: text, timestamp: clock.timestamp }) });
    host.on('stamp', async (_, client) => {
      const timestamp = await durable.event(read());
      const event = record(timestamp);
      const detail = { number: view.count, timestamp: timestampText(timestamp), for: client };
      const to = others.length > 0 ? others[host.random.below(others.length, 'receiver')]! : null;
      host.log('event', to === null ? detail : { ...detail, 'sent to': to });
      if (to !== null) host.send(to, 'note', event);
      return { timestamp };
    });

    host.on('note', async ({ name, timestamp: sent }, from) => {
      const now = read();
      if (!clock.accepts(sent, now)) {
        view.ignored++;
        host.log('message from the future ignored', { from, timestamp: timestampText(sent) });
        return;
      }
      const timestamp = await durable.event(now, sent);
      record(timestamp, { name, timestamp: sent, from });
      const detail = { number: view.count, timestamp: timestampText(timestamp), from };
      host.log('message received', { ...detail, 'sent with': timestampText(sent) });
    });
  };
