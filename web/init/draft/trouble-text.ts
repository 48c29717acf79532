/** Why a service fails as a whole, and what cures that, in words. */

import { sslCure } from '../../../reports/words/known-errors.ts';

export interface Trouble {
  /** Whether it does not start, or all or most of its routes fail. */
  readonly extent: 'start' | 'all' | 'most';
  /** The error, or the commonest answer. */
  readonly detail: string | undefined;
  readonly cause:
    | {
        readonly kind: 'tables';
        readonly store: string;
        /** Whether the command in the cure is made up. */
        readonly isExample: boolean;
      }
    | {
        readonly kind: 'address';
        readonly host: string | undefined;
        readonly port: number | undefined;
        readonly variable: string | undefined;
        readonly service: string | undefined;
      }
    | { readonly kind: 'ssl' }
    | { readonly kind: 'variables'; readonly names: readonly string[] }
    | { readonly kind: 'error'; readonly entry: string; readonly unset: readonly string[] };
  /** What to add to `machines`, or to change there. */
  readonly cure?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

const subjects = {
  start: 'the service does not start',
  all: 'no route works',
  most: 'nearly every route fails',
};

/** The headline, and below it the advice. It ends with a colon if the lines of the cure are to follow. */
export function troubleLines({ extent, detail, cause, cure }: Trouble, file: string): string[] {
  const lines = (reason: string, ...advice: string[]) => [
    `${subjects[extent]}, because ${reason}`,
    ...(detail === undefined ? [] : [`    ${detail}`]),
    ...advice.map((line) => `  ${line}`),
  ];
  switch (cause.kind) {
    case 'tables': {
      const which = cause.isExample ? 'Put the command that creates it' : 'Put your migrations';
      const place = cause.store === 'sqlite' ? 'before the program' : 'under "init"';
      return lines(
        `a table is missing in ${cause.store === 'sqlite' ? 'SQLite' : 'Postgres'}`,
        `${which} ${place} in ${file}${cause.isExample ? ', as in this example' : ''}:`,
      );
    }
    case 'address': {
      const { host, port, variable, service } = cause;
      const source = variable
        ? `That address is in ${variable}.`
        : 'No variable holds that address, so look for it in the code.';
      const other = service
        ? `Use the name and the usual port of the ${service} machine in ${file}.`
        : `Add a machine or a mock that answers there to ${file}, or switch off what needs it.`;
      return lines(
        host === undefined ? `nothing listens on port ${port}` : `the host ${host} is unknown`,
        cure ? `${variable ? `${source} ` : ''}Write this in ${file}:` : `${source} ${other}`,
      );
    }
    case 'ssl':
      return lines("the database client asks for SSL, and skerry's Postgres has no TLS", ...sslCure);
    case 'variables':
      return lines(
        `${cause.names.join(', ')} ${cause.names.length > 1 ? 'have' : 'has'} no value`,
        `Write this in ${file}, with ${cause.names.length > 1 ? 'values that suit' : 'a value that suits'} your service:`,
      );
    case 'error':
      return [
        ...lines(
          'of the same error',
          'To see the statements and the output behind it, send one of the requests with skerry try.',
        ),
        ...(cause.unset.length > 0
          ? [
              `  The program found no value for ${cause.unset.join(', ')}. Set those that it needs in machines.${cause.entry}.env.`,
            ]
          : []),
      ];
  }
}
