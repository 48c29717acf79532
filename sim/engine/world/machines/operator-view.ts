import { viewKind } from '../../../../protocols/building-blocks/view-kind.ts';

/** What the operator exposes, which changes the members of a cluster. */
export interface OperatorView {
  /** The changes that the cluster has not confirmed, although they have been attempted; null if the operator has given up. */
  readonly unconfirmed: readonly { readonly change: string; readonly server: string }[] | null;
  /** Set if the operator itself starts the servers that it adds. */
  readonly startsServers?: true;
}

export const operatorView = viewKind<OperatorView>('operator');
