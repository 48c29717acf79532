import { viewKind } from '../../protocols/building-blocks/view-kind.ts';

/** What programs expose about open HTTP requests, under the mount `http`. An entry changes whenever its response makes progress. */
export interface OpenRequests {
  /** Sent, and without a response. */
  readonly waiting: readonly string[];
  /** Received from a caller that still waits, and without a response. */
  readonly unanswered: readonly string[];
  /** The same, with a part of a response, and the number of bytes that were written to its connection. */
  readonly unfinished: readonly { readonly request: string; readonly bytes: number }[];
  /** The last ones whose connection the program has closed. */
  readonly dropped?: readonly string[];
}

export const openRequestsView = viewKind<OpenRequests>('open-requests');
