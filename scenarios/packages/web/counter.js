// A gRPC server that keeps its number on disk. It shuts down gracefully.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import grpc from '@grpc/grpc-js';
import { Counter } from './counter-service.js';

let total = existsSync('total') ? Number(readFileSync('total', 'utf8')) : 0;

function save() {
  writeFileSync('total.new', String(total), { flush: true });
  renameSync('total.new', 'total');
  writeFileSync('total', '', { flag: 'a', flush: true });
}

const server = new grpc.Server();
server.addService(Counter.service, {
  add({ request: { value } }, reply) {
    if (value < 0) return reply({ code: grpc.status.INVALID_ARGUMENT, details: 'negative' });
    total += value;
    if (value > 0) save();
    reply(null, { value: total });
  },
  count(call) {
    const padding = Buffer.alloc(20_000);
    Readable.from(Array.from({ length: call.request.value }, (_, value) => ({ value, padding }))).pipe(call);
  },
  sum(call, reply) {
    let sum = 0;
    call.on('data', ({ value }) => (sum += value)).on('end', () => reply(null, { value: sum }));
  },
});
server.bindAsync('0.0.0.0:50051', grpc.ServerCredentials.createInsecure(), () => {});
process.once('SIGTERM', () => server.tryShutdown(() => {}));
