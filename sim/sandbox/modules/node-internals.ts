/** Access to the internal modules and bindings of the running Node. */
import { requiredNode } from '../../platform/required-node.ts';
import { mainProcess } from '../guards/main-realm.ts';
import { scopesOf } from './inspector.ts';

/** Node's internal modules and bindings have no published types. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type Untyped = any;

interface Internals {
  /** The real module, also one whose name starts with `internal/`. */
  require(id: string): Untyped;
  /** The real binding. */
  binding(name: string): Untyped;
  readonly primordials: object;
}

let internals: Internals | undefined;

/** The internals of the running Node. They are shared by all processes, and must not be changed. */
export function nodeInternals(): Internals {
  internals ??= findInternals();
  return internals;
}

/** Without a flag on the command line, only a debugger can see Node's internals, in the closure of one of Node's functions. */
function findInternals(): Internals {
  const scopes = scopesOf(Reflect.get(mainProcess, '_linkedBinding'));
  const { requireBuiltin: require, internalBinding: binding, primordials } = Object.assign({}, ...scopes);
  if (require && binding && primordials) return { require, binding, primordials };
  throw new Error(`skerry cannot simulate programs on Node ${process.version}; use Node ${requiredNode}`);
}
