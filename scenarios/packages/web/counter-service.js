import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';

const definition = loadSync(fileURLToPath(new URL('counter.proto', import.meta.url)), { defaults: true });
export const { Counter } = grpc.loadPackageDefinition(definition);
