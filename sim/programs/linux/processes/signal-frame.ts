/** What Linux puts on the stack of a thread before it calls a signal handler: `struct rt_sigframe`, and the vector registers above it. */
import { longAt, longs, struct } from '../abi/structs.ts';
import type { ManagedProcess } from '../managed/managed-process.ts';
import type { SavedRegisters } from '../managed/registers.ts';
import {
  encodeSignalInfo,
  encodeSignalSet,
  SA_ONSTACK,
  type SignalAction,
  type SignalInfo,
} from './signals.ts';

/** The offsets in a `ucontext_t`, and its size. */
const context = { general: 40, vectorsPointer: 224, mask: 296, bytes: 304 };
const infoBytes = 128;
/** Where MXCSR is among the vector registers, and the value with which a handler starts. */
const vectorControl = { at: 24, initial: 0x1f80 };
/** A function may use this much below the stack pointer. */
const redZoneBytes = 128;
const [SS_ONSTACK, SS_DISABLE] = [1, 2];
const [directionFlag, trapFlag] = [0x400, 0x100];

/** What `sigaltstack` has set. Its size is zero if there is none. */
export interface SignalStack {
  readonly base: number;
  readonly size: number;
}

export const isOn = ({ base, size }: SignalStack, pointer: number) =>
  pointer > base && pointer <= base + size;

/** A `stack_t`. */
export const encodeSignalStack = (stack: SignalStack, pointer: number): Buffer =>
  longs(stack.base, stack.size === 0 ? SS_DISABLE : isOn(stack, pointer) ? SS_ONSTACK : 0, stack.size);

interface Delivery {
  readonly info: SignalInfo;
  readonly action: SignalAction;
  readonly stack: SignalStack;
  /** The mask that the thread gets back after the handler. */
  readonly mask: bigint;
}

/**
 * Saves the registers on the stack, and changes them so that the thread calls the handler.
 * @throws CallFailure EFAULT: the stack has no room
 */
export function pushSignalFrame(
  memory: ManagedProcess,
  registers: SavedRegisters,
  { info, action, stack, mask }: Delivery,
): void {
  const pointer = registers.get('rsp');
  const switches = action.flags & SA_ONSTACK && stack.size > 0 && !isOn(stack, pointer);
  const below = (at: number, size: number) => at - size - ((at - size) % 64);
  const vectorsAt = below(
    switches ? stack.base + stack.size : pointer - redZoneBytes,
    registers.vectors.length,
  );
  const contextAt = below(vectorsAt, context.bytes + infoBytes);
  const saved = struct(context.bytes, longs(0, 0), encodeSignalStack(stack, pointer), registers.general);
  saved.set(longs(vectorsAt), context.vectorsPointer);
  saved.set(encodeSignalSet(mask), context.mask);
  memory.write(vectorsAt, registers.vectors);
  registers.vectors.writeUInt32LE(vectorControl.initial, vectorControl.at);
  memory.write(contextAt - 8, Buffer.concat([longs(action.restorer), saved, encodeSignalInfo(info)]));
  const flags = registers.get('flags') & ~directionFlag & ~trapFlag;
  registers.set({
    rip: action.handler,
    rsp: contextAt - 8,
    rdi: info.signal,
    rsi: contextAt + context.bytes,
    rdx: contextAt,
    rax: 0,
    flags,
  });
}

/** Restores the registers when a handler has returned, which may have changed the saved ones. Returns the saved mask. */
export function popSignalFrame(memory: ManagedProcess, registers: SavedRegisters): bigint {
  const saved = memory.read(registers.get('rsp'), context.bytes);
  const vectorsAt = longAt(saved, context.vectorsPointer);
  saved.copy(registers.general, 0, context.general);
  if (vectorsAt !== 0) memory.read(vectorsAt, registers.vectors.length).copy(registers.vectors);
  return saved.readBigUInt64LE(context.mask);
}
