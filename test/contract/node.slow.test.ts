import { describe } from 'vitest';
import { clockContract } from './clock.ts';
import { nodeLab, realTimeLab } from './node.ts';
import { hostContract } from './suite.ts';

hostContract('over TCP', nodeLab);
describe('a host with the real clock', () => clockContract(realTimeLab));
