/** A question to DNS servers that are programs on simulated machines. */
import type { Timer } from '../../../../protocols/host.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { DatagramSocket, Endpoint } from '../../../engine/world/sockets/api.ts';
import { type DnsAnswer, decodeAnswer, encodeQuestion, type RecordType } from './dns-message.ts';
import { attempt } from './system.ts';

export interface QuerySettings {
  readonly servers: readonly Endpoint[];
  /** The timeout of the first try at each server. It doubles with each further try, up to `timeoutMsMax`. */
  readonly timeoutMs: number;
  readonly timeoutMsMax: number;
  readonly tries: number;
}

/** Asks one server after the other over UDP, as c-ares does. Returns a function that gives up without calling `done`. */
export function askServers(
  host: ProcessHost,
  { servers, timeoutMs, timeoutMsMax, tries }: QuerySettings,
  [name, type]: readonly [string, RecordType],
  done: (answer: DnsAnswer) => void,
): () => void {
  const id = host.random.below(65_536, 'DNS question');
  const question = encodeQuestion(id, name, type);
  let socket: DatagramSocket | undefined;
  let timer: Timer | undefined;
  const stop = () => {
    socket?.close();
    timer?.cancel();
  };
  const finish = (answer: DnsAnswer) => {
    stop();
    done(answer);
  };
  const ask = (count: number, failure: string): void => {
    if (question === undefined || count >= tries * servers.length) {
      finish(question === undefined ? 'EBADNAME' : failure);
      return;
    }
    stop();
    const server = servers[count % servers.length]!;
    const datagrams = host.sockets.bindDatagrams({ address: '::', port: 0 });
    socket = datagrams;
    datagrams.handler = {
      received(bytes) {
        const answer = decodeAnswer(id, Buffer.from(bytes));
        if (answer !== undefined) finish(answer);
      },
      refused: () => ask(count + 1, 'ECONNREFUSED'),
    };
    const waitMs = Math.min(timeoutMs << Math.min(Math.floor(count / servers.length), 8), timeoutMsMax);
    timer = host.clock.after(waitMs, () => ask(count + 1, 'ETIMEOUT'));
    const status = attempt(() => {
      datagrams.connect(server);
      datagrams.send(question, server);
    });
    if (status !== 0) ask(count + 1, 'ECONNREFUSED');
  };
  ask(0, 'ENOSERVER');
  return stop;
}
