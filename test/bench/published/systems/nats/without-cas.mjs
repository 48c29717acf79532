// A client whose writes are never rejected.
export { get, put } from './client.mjs';
