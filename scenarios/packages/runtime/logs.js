// pino formats and writes its lines in a worker thread, and waits for that thread when the process exits.
import { setTimeout as sleep } from 'node:timers/promises';
import pino from 'pino';

const transports = {
  pretty: { target: 'pino-pretty', options: { colorize: false, ignore: 'time,pid,hostname' } },
  file: { target: 'pino/file', options: { destination: '/tmp/app.log' } },
};
const [kind, ending] = process.argv.slice(2);
const log = pino({ transport: transports[kind] });

log.info('started');
if (ending !== 'at once') await sleep(1000);
log.warn('stopping');
if (kind === 'file') {
  const { readFileSync } = await import('node:fs');
  process.on('exit', () => console.log(readFileSync('/tmp/app.log', 'utf8').trim()));
}
if (ending !== undefined) process.exit(0);
