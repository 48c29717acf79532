/** The HTTP workload, checks and machine kinds that scenarios can use. Nothing that this module imports needs Node. */

import { answersRequests, shutsDownGracefully } from './checks.ts';
import { returnsConnections } from './leaks.ts';
import { balancerKind, mockKind } from './servers/notation.ts';
import { createHttpWorkload } from './workload/workload.ts';

export { patientAnswers } from './checks.ts';
export { httpPlugin } from './plugin.ts';

export const httpWorkload = createHttpWorkload();
export const httpChecks = [returnsConnections, answersRequests, shutsDownGracefully];
export const httpMachineKinds = [balancerKind, mockKind];
