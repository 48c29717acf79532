import { describe } from 'vitest';
import { testService } from '../http/judging/services.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

describe.skipIf(!hasPackages)(`a service that asks over a WebSocket (${withoutPackages})`, () =>
  testService(inPackages('quotes'), { machines: { quotes: 'quotes', api: 'websocket' }, by: 'progress' }),
);
