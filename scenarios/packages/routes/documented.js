// Its OpenAPI document is only in memory, and no code names the document's keys.
import { readFileSync } from 'node:fs';
import './single-express.js';

globalThis.openapi = JSON.parse(readFileSync(new URL('shows.json', import.meta.url), 'utf8'));
