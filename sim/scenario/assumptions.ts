/** The defaults of a scenario that follow from what its protocol assumes. */
import type { Assumptions, Protocol } from '../../protocols/protocol.ts';
import type { NemesisKind } from '../world/spec.ts';
import type { Sections } from './schema.ts';
import { type DataMap, isMap } from './source.ts';

/** Changes only what the file leaves out. */
export function withAssumptions(sections: Sections, written: DataMap, protocol: Protocol): Sections {
  const { core, nemesis } = sections;
  const { assumes = {}, roles } = protocol;
  // A majority of all servers might lack a whole role.
  const { allServers = Object.keys(roles).length > 1 } = assumes;
  const hasKinds = isMap(written.nemesis) && 'faults' in written.nemesis;
  return {
    ...sections,
    ...(core && allServers && !('core' in written) && { core: 'all' }),
    ...(nemesis && !hasKinds && { nemesis: { ...nemesis, faults: tolerated(nemesis.faults, assumes) } }),
  };
}

function tolerated(kinds: readonly NemesisKind[], { steadyClocks, synchrony }: Assumptions): NemesisKind[] {
  if (synchrony) return kinds.filter(({ kind }) => kind === 'kill');
  return kinds.map((one) =>
    steadyClocks && one.kind === 'clock' ? { ...one, variants: ['offset', 'freeze'] } : one,
  );
}
