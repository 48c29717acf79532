/** All system calls that are simulated. Any other fails with ENOSYS, and is listed in the report. */

import type { CallTable, LinuxKernel } from '../kernel.ts';
import { aioCalls } from './aio.ts';
import { descriptorCalls } from './descriptors.ts';
import { machineCalls } from './machine.ts';
import { pathCalls } from './paths.ts';
import { pollingCalls } from './polling.ts';
import { processCalls } from './processes.ts';
import { sharedMemoryCalls } from './shared-memory.ts';
import { signalCalls } from './signals.ts';
import { socketCalls } from './sockets.ts';
import { storageCalls } from './storage.ts';
import { timeCalls } from './time.ts';
import { transferCalls } from './transfers.ts';
import { watchingCalls } from './watching.ts';

const families = [
  transferCalls,
  descriptorCalls,
  pollingCalls,
  pathCalls,
  storageCalls,
  sharedMemoryCalls,
  watchingCalls,
  aioCalls,
  socketCalls,
  timeCalls,
  signalCalls,
  processCalls,
  machineCalls,
];

export const systemCalls = (kernel: LinuxKernel): CallTable =>
  Object.assign({}, ...families.map((callsOf) => callsOf(kernel)));
