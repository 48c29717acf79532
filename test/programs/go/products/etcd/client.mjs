import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

const { KV } = grpc.loadPackageDefinition(loader.loadSync('kv.proto')).etcdserverpb;
// A run waits for a recovery several times as long as the longest timeout, and that for idleness is half an hour by default.
const options = { 'grpc.use_local_subchannel_pool': 1, 'grpc.client_idle_timeout_ms': 10_000 };
const stubs = {};

async function call(method, request) {
  const node = `n${1 + Math.floor(Math.random() * 3)}:2379`;
  stubs[node] ??= new KV(node, grpc.credentials.createInsecure(), options);
  const stub = stubs[node];
  try {
    return await promisify(stub[method]).call(stub, request, { deadline: Date.now() + 1000 });
  } catch (error) {
    // If a server loses power while a connection is being opened, grpc-js waits for it forever.
    delete stubs[node];
    stub.close();
    throw error;
  }
}

export const put = (key, value) => call('Put', { key, value: String(value) });
export const get = async (key) => (await call('Range', { key })).entries?.[0].value ?? null;
