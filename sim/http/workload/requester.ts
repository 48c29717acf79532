/** Lets the generator of the `http` workload ask its client to send requests. */
import type { ClientCommand } from '../../engine/scenario/catalogue/session.ts';
import type { Ask } from '../../engine/scenario/catalogue/workload.ts';
import type { RequestTemplate } from '../requests/plan.ts';
import type { Bindings, Sent } from './memory.ts';
import type { User } from './user.ts';
import type { Chooser } from './variables.ts';

/** What a generator may know of its client. It sends nothing itself. */
export type UserView = Pick<
  User,
  'plan' | 'memory' | 'variables' | 'references' | 'nextLabel' | 'commandFor' | 'isCluster'
> & {
  readonly host: Pick<User['host'], 'id'>;
  readonly logins?: Pick<NonNullable<User['logins']>, 'isDue' | 'trust'>;
};

/**
 * Creates the function that sends a request. Each request is marked optional, so it can be dropped on its own when a failing run is
 * minimised: an application must cope with any request at any time. It resolves with what has become of the request, or with undefined if
 * something that it needs was not captured.
 */
export const requesterOf =
  (user: UserView, ask: Ask, chooser: Chooser) =>
  async (request: RequestTemplate, given: Bindings, wanted: ClientCommand): Promise<Sent | undefined> => {
    const label = user.nextLabel;
    const command = user.commandFor(request, given, wanted, chooser);
    if (command === undefined) return undefined;
    await ask(command, { isOptional: true });
    return user.memory.notes.get(label)?.result;
  };
