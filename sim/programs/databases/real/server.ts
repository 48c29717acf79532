/**
 * The controller of a real server that runs with `preload.c`. It knows no wire protocol.
 *
 * Invariants
 * 1. Between calls, every process is parked and none can make progress. Nothing is polled, and no real time is waited.
 * 2. A process runs only if something has happened to it: its deadline, a signal, input, or the end of a child.
 * 3. A process that executes a client's statement or syncs a file is parked for as long as the environment says.
 * 4. Peers are called only when all processes are parked, so they may call the server again or kill it.
 */

import { spawn } from 'node:child_process';
import { closeSync, constants, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Endpoint } from '../../../engine/world/sockets/api.ts';
import { openAtOnce } from '../../../platform/fifo.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import {
  DatabaseError,
  directAddress,
  type Peer,
  type Server,
  type ServerConnection,
  type ServerEnvironment,
} from '../engine.ts';
import {
  activities,
  ControlChannel,
  chunkBytes,
  noteKinds,
  type ProcessReport,
  type ProcessTurn,
  reportKind,
  turnKind,
  wordsIn,
} from './channel.ts';
import { withLibrary } from './library.ts';
import { limitOf } from './refusals.ts';
import { diskFull, firstPid, isNearlyFull, serverAccount } from './temporary.ts';
import type { UnsyncedWrites } from './unsynced.ts';
import type { Workspace } from './workspace.ts';

/** The path by which a server knows its working directory. Unlike the real one, it is the same in every run. */
export const homePath = '/proc/self/cwd';

/** How to run a server. Its working directory is the folder of its data. */
export interface Launch {
  readonly command: string;
  readonly args: readonly string[];
  /** The number of the signal that shuts it down gracefully. */
  readonly stopSignal: number;
  /** Replaces what a reply shows of the real machine. */
  readonly censor?: (reply: Buffer) => Buffer;
}

interface Process {
  readonly pid: number;
  readonly parent: Process | undefined;
  readonly channel: ControlChannel;
  deadlineUs: number;
  /** Whether it has work to do, as opposed to waiting for input, a lock of a transaction or a timer. */
  isBusy: boolean;
  /** When its activity ends, if it has one. */
  busyUntilUs: number | undefined;
  /** Where its last input has come from. */
  serves: Link['source'] | undefined;
  /** The turns that the process has yet to get. */
  readonly turns: ProcessTurn[];
}

interface Link {
  readonly id: number;
  /** `direct`: a session of skerry's own. */
  readonly source: 'client' | 'direct';
  peer: Peer | undefined;
  /** What the peer was last told about the server being busy. */
  isBusy: boolean;
  /** The processes that have the socket open, oldest first. The oldest gets the input. */
  holders: Process[];
  /** What the socket has not taken yet. */
  readonly input: ProcessTurn[];
  isCongested: boolean;
  /** What the peer has not received yet. */
  readonly output: Buffer[];
}

const logLinesShown = 5;
const redisLogPrefix = /^\d+:\w+ \d+ \w+ \d+ [\d:.]+ \S /;

export class RealServer implements Server {
  readonly #launch: Launch;
  readonly #workspace: Workspace;
  readonly #unsynced: UnsyncedWrites;
  readonly #environment: ServerEnvironment;
  readonly #processes = new Map<number, Process>();
  readonly #links = new Map<number, Link>();
  /** Calls of peers that wait for the server to come to rest. */
  #outbox: (() => void)[] = [];
  #accepted = 0;
  #isListening = false;
  #isStopping = false;
  /**
   * Until the server first listens, its sleeps take no time, and its monotonic clock runs ahead instead. Valkey sleeps
   * while it starts.
   */
  #isStarting = true;
  #aheadUs = 0;
  /** Until the server first comes to rest, its syncs take no time, so that it is ready when programs start. */
  #hasRested = false;

  constructor(
    launch: Launch,
    workspace: Workspace,
    unsynced: UnsyncedWrites,
    environment: ServerEnvironment,
  ) {
    this.#launch = launch;
    this.#workspace = workspace;
    this.#unsynced = unsynced;
    this.#environment = environment;
    const first = this.#addProcess(firstPid, undefined);
    this.#spawn();
    // The first process parks once before its `main`.
    this.#listenTo(first);
  }

  get deadlineUs(): number {
    let earliest = Number.POSITIVE_INFINITY;
    for (const { deadlineUs } of this.#processes.values()) earliest = Math.min(earliest, deadlineUs);
    return earliest - this.#aheadUs;
  }

  advance(): void {
    this.#settle();
  }

  accept(from: Endpoint, peer: Peer): ServerConnection | undefined {
    const first = this.#processes.get(firstPid);
    if (first === undefined || !this.#isListening) return undefined;
    this.#accepted += 1;
    const link = this.#addLink(this.#accepted, first, from.address === directAddress ? 'direct' : 'client');
    link.peer = peer;
    first.turns.push({
      kind: turnKind.accept,
      a: link.id,
      b: addressToNumber(from.address) * 65536 + from.port,
    });
    this.#settle();
    return this.#connectionOf(link);
  }

  shutDown(): void {
    this.#isStopping = true;
    this.#processes.get(firstPid)?.turns.push({ kind: turnKind.signal, a: this.#launch.stopSignal });
    this.#settle();
  }

  kill(): void {
    this.#outbox = [];
    this.#links.clear();
    unguarded(() => {
      // The other processes die with the first one, even if it does not get to kill them.
      this.#processes.get(firstPid)?.channel.give({ kind: turnKind.quit }, 0, 0);
      for (const { channel } of this.#processes.values()) {
        while (channel.next() !== undefined);
        channel.close();
      }
    });
    this.#processes.clear();
  }

  #spawn(): void {
    const { folder, data, log } = this.#workspace;
    const { seed, addresses, turnMsMax, noted } = this.#environment;
    const turns = openAtOnce(join(folder, `${firstPid}.turns`), constants.O_RDONLY);
    const reports = openAtOnce(join(folder, `${firstPid}.reports`), constants.O_WRONLY);
    const output = openSync(log, 'w');
    const env = {
      ...Object.fromEntries(Object.entries(addresses).map(([name, address]) => [`host_${name}`, address])),
      SKERRY_SEED: String(seed),
      SKERRY_TURN_MS_MAX: String(turnMsMax),
      SKERRY_NOTES: noted === undefined ? '0' : '1',
    };
    try {
      const child = withLibrary({ env, stdio: ['ignore', output, output, turns, reports] }, (options) =>
        // The server is detached, so that Ctrl-C in a terminal does not reach it.
        spawn(this.#launch.command, this.#launch.args, {
          ...options,
          ...serverAccount(),
          cwd: data,
          detached: true,
        }),
      );
      // If the server cannot start, its FIFO is closed, and that is reported instead.
      child.on('error', () => {}).unref();
    } finally {
      for (const fd of [turns, reports, output]) closeSync(fd);
    }
  }

  #addProcess(pid: number, parent: Process | undefined): Process {
    const path = join(this.#workspace.folder, String(pid));
    const process: Process = {
      pid,
      parent,
      channel: new ControlChannel(path),
      deadlineUs: 0,
      isBusy: false,
      busyUntilUs: undefined,
      serves: undefined,
      turns: [],
    };
    this.#processes.set(pid, process);
    if (parent !== undefined) for (const ending of ['turns', 'reports']) rmSync(`${path}.${ending}`);
    for (const { holders } of this.#links.values()) {
      if (holders.some((holder) => holder === parent)) holders.push(process);
    }
    return process;
  }

  #addLink(id: number, holder: Process, source: Link['source']): Link {
    const link: Link = {
      id,
      source,
      peer: undefined,
      isBusy: false,
      holders: [holder],
      input: [],
      isCongested: false,
      output: [],
    };
    this.#links.set(id, link);
    return link;
  }

  #connectionOf(link: Link): ServerConnection {
    const give = (turns: readonly ProcessTurn[]) => {
      link.input.push(...turns);
      this.#settle();
    };
    return {
      write: (bytes) =>
        give(
          Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, index) => ({
            kind: turnKind.receive,
            a: link.id,
            bytes: bytes.subarray(index * chunkBytes, (index + 1) * chunkBytes),
          })),
        ),
      end: () => give([{ kind: turnKind.end, a: link.id }]),
      reset: () => give([{ kind: turnKind.reset, a: link.id }]),
    };
  }

  /** Runs processes until none can make progress, then calls the peers. */
  #settle(): void {
    // This class has limits of its own, whose message names the server.
    expectSlowEvent();
    unguarded(() => {
      const startMs = performance.now();
      while (this.#step()) {
        if (performance.now() - startMs > 2 * this.#environment.turnMsMax) this.#fail(this.#endless());
      }
    });
    this.#hasRested = true;
    for (const link of this.#links.values()) this.#tellIfBusy(link);
    while (this.#outbox.length > 0) this.#outbox.shift()!();
  }

  /** Whenever a peer receives something, it knows whether more may follow without a wait. */
  #tellIfBusy(link: Link): void {
    const { isBusy } = link.holders[0]!;
    if (isBusy === link.isBusy) return;
    link.isBusy = isBusy;
    this.#outbox[isBusy ? 'unshift' : 'push'](() => link.peer?.busy?.(isBusy));
  }

  #monotonicUs(): number {
    return this.#environment.monotonicUs() + this.#aheadUs;
  }

  /** Returns false if no process can run. */
  #step(): boolean {
    const sleepUs = this.#isStarting ? this.deadlineUs - this.#environment.monotonicUs() : 0;
    if (sleepUs > 0 && Number.isFinite(sleepUs)) this.#aheadUs += sleepUs;
    const nowUs = this.#monotonicUs();
    const runnable: Process[] = [];
    for (const process of this.#processes.values()) {
      if (process.turns.length > 0 || process.deadlineUs <= nowUs) runnable.push(process);
    }
    if (runnable.length > 0) {
      const process = runnable[runnable.length === 1 ? 0 : this.#environment.choose(runnable.length)]!;
      this.#run(process, process.turns.shift() ?? this.#turnAtDeadline(process, nowUs));
      return true;
    }
    for (const link of this.#links.values()) {
      if (link.input.length === 0 || link.isCongested) continue;
      link.holders[0]!.serves = link.source;
      this.#run(link.holders[0]!, link.input.shift()!);
      return true;
    }
    return false;
  }

  #turnAtDeadline(process: Process, nowUs: number): ProcessTurn {
    if (process.busyUntilUs === undefined || process.busyUntilUs > nowUs) return { kind: turnKind.run };
    process.busyUntilUs = undefined;
    return { kind: turnKind.proceed };
  }

  #run(process: Process, turn: ProcessTurn): void {
    process.channel.give(turn, this.#monotonicUs(), this.#environment.wallUs());
    // During this turn, the process may read the data that has filled its sockets.
    for (const link of this.#links.values()) if (link.holders[0] === process) link.isCongested = false;
    this.#listenTo(process, turn);
  }

  /** Handles the reports of a process until it parks or ends. */
  #listenTo(process: Process, turn?: ProcessTurn): void {
    const startMs = performance.now();
    let error: DatabaseError | undefined;
    let report = process.channel.next();
    for (; report !== undefined && report.kind !== reportKind.parked; report = process.channel.next()) {
      if (report.kind === reportKind.diskFull) error = diskFull();
      else if (report.kind === reportKind.refused) error = limitOf(Number(report.a), String(report.bytes));
      else this.#handle(report, process, turn);
    }
    if (error !== undefined) this.#fail(error);
    if (report !== undefined) {
      this.#parked(process, report);
      return;
    }
    // After a turn this long, it was the watchdog inside the process that killed it.
    if (performance.now() - startMs >= 0.9 * this.#environment.turnMsMax) this.#fail(this.#endless());
    // The library does not see writes through stdio or mapped memory.
    if (isNearlyFull()) this.#fail(diskFull());
    this.#ended(process);
  }

  #parked(process: Process, { a, b }: ProcessReport): void {
    const activity = activities[b]!;
    process.isBusy = activity !== 'idle';
    if (activity !== 'idle' && activity !== 'contending') {
      const takesTime =
        activity === 'syncing' ? process.serves !== 'direct' && this.#hasRested : process.serves === 'client';
      process.busyUntilUs ??= this.#monotonicUs() + (takesTime ? this.#environment.durationUs(activity) : 0);
    }
    const wantedUs = a > Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : Number(a);
    process.deadlineUs = Math.min(wantedUs, process.busyUntilUs ?? wantedUs);
  }

  #handle({ kind, a, b, c, bytes }: ProcessReport, process: Process, turn: ProcessTurn | undefined): void {
    const id = Number(a);
    const link = this.#links.get(id);
    switch (kind) {
      case reportKind.sent:
        this.#sent(link!, bytes);
        break;
      case reportKind.writing:
        this.#unsynced.add(a, b, c, bytes, this.#environment.monotonicUs());
        break;
      case reportKind.synced:
        this.#unsynced.sync(a);
        break;
      case reportKind.noted:
        this.#environment.noted?.({ kind: noteKinds[id]!, words: wordsIn(bytes) });
        break;
      case reportKind.signalled:
        this.#signalled(id);
        break;
      case reportKind.forked:
        this.#addProcess(id, process);
        break;
      case reportKind.closed:
        this.#closed(link!, process);
        break;
      case reportKind.connecting:
        this.#dial(this.#addLink(id, process, 'client'), b, c);
        break;
      case reportKind.listening:
        // Children close their copies of the socket.
        if (process.pid === firstPid) this.#isListening = id === 1;
        this.#isStarting = false;
        break;
      case reportKind.congested:
        link!.input.unshift({ ...turn!, bytes: turn!.bytes!.subarray(b) });
        // If the process has taken some bytes, it may have made room for more since.
        link!.isCongested = b === 0;
    }
  }

  #sent(link: Link, bytes: Buffer): void {
    if (link.output.push(bytes) > 1) return;
    this.#outbox.push(() => {
      const all = Buffer.concat(link.output.splice(0));
      link.peer?.received(this.#launch.censor?.(all) ?? all);
    });
  }

  #signalled(pid: number): void {
    const target = this.#processes.get(pid);
    if (target?.turns.length === 0) target.turns.push({ kind: turnKind.signal });
  }

  #dial(link: Link, address: number, port: number): void {
    this.#outbox.push(() => {
      link.peer = this.#environment.dial(
        { address: numberToAddress(address), port },
        this.#connectionOf(link),
      );
    });
  }

  #closed(link: Link, process: Process): void {
    link.holders = link.holders.filter((holder) => holder !== process);
    if (link.holders.length > 0) return;
    this.#links.delete(link.id);
    this.#outbox.push(() => link.peer?.closed());
  }

  #ended(process: Process): void {
    process.channel.close();
    this.#processes.delete(process.pid);
    for (const link of [...this.#links.values()]) this.#closed(link, process);
    if (process.parent !== undefined) {
      if (this.#processes.has(process.parent.pid))
        this.#run(process.parent, { kind: turnKind.reap, a: process.pid });
    } else if (this.#isStopping) {
      this.#outbox.push(() => this.#environment.stopped());
    } else {
      this.#fail(this.#died());
    }
  }

  #died(): DatabaseError {
    const lines = readFileSync(this.#workspace.log, 'utf8').split('\n');
    const messages = lines.map((line) => line.replace(redisLogPrefix, '').trim()).filter(Boolean);
    const log =
      messages.length === 0 ? '' : `; its log ends with: ${messages.slice(-logLinesShown).join(' | ')}`;
    return new DatabaseError(`the server exited unexpectedly${log}`);
  }

  #endless(): DatabaseError {
    return new DatabaseError(
      `the server has been busy for ${this.#environment.turnMsMax / 1000} s of real time without a break`,
      'make sure that every query or script finishes on its own: while the server is busy, no virtual time passes and no timeout fires',
    );
  }

  #fail(error: DatabaseError): never {
    this.kill();
    throw error;
  }
}

const addressToNumber = (address: string): number =>
  address
    .replace('::ffff:', '')
    .split('.')
    .reduce((number, part) => number * 256 + (Number(part) || 0), 0);

const numberToAddress = (number: number): string =>
  [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.');
