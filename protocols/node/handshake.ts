/**
 * How two hosts prove to each other that they know the same secret, without sending it: each answers a random challenge of the
 * other with an HMAC. It covers both names and both challenges, so that a proof is useless on any other connection. The host
 * that connects goes first.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { HostId } from '../host.ts';

/** Shorter ones could be guessed from a recorded handshake. */
export const secretLengthMin = 16;

export const newChallenge = (): string => randomBytes(24).toString('base64');

/** What both sides know after the two challenges. */
export interface Handshake {
  /** The host that connects, and its challenge. */
  readonly from: HostId;
  readonly fromChallenge: string;
  /** The host that it connects to. */
  readonly to: HostId;
  readonly toChallenge: string;
}

/** @param by whose proof it is, so that no side can return the other's */
export function computeProof(secret: string, by: 'from' | 'to', handshake: Handshake): string {
  const { from, fromChallenge, to, toChallenge } = handshake;
  const signed = JSON.stringify(['skerry', by, from, fromChallenge, to, toChallenge]);
  return createHmac('sha256', secret).update(signed).digest('base64');
}

/** Takes the same time wherever the proofs differ. */
export function isSameProof(given: string | undefined, expected: string): boolean {
  const [left, right] = [Buffer.from(given ?? ''), Buffer.from(expected)];
  return left.length === right.length && timingSafeEqual(left, right);
}
