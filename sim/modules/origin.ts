/** Finds the module that exports a value. Only a debugger can tell: it sees the variables around a function. */
import { type Runtime, Session } from 'node:inspector';
import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';

/** A top-level variable of a module. */
export interface VariableOrigin {
  readonly file: string;
  readonly variable: string;
}

const key = 'skerry.origin';

/**
 * @param witness a function that is written in the module in question
 * @returns undefined if no variable around `witness` holds the value
 */
export function originOf(value: object, witness: object): VariableOrigin | undefined {
  const main: object = runInThisContext('globalThis');
  const session = new Session();
  session.connect();
  // An inspector session that is connected to its own thread answers synchronously.
  const ask = <T>(method: string, parameters: object = {}): T => {
    let answer: unknown;
    session.post(method, parameters, (_, result) => {
      answer = result;
    });
    return answer as T;
  };
  const propertiesOf = (object: Runtime.RemoteObject | undefined) =>
    ask<Runtime.GetPropertiesReturnType | undefined>('Runtime.getProperties', {
      objectId: object?.objectId,
      ownProperties: true,
    });
  Reflect.set(main, Symbol.for(key), { value, witness });
  try {
    const evaluate = (name: string) =>
      ask<Runtime.EvaluateReturnType>('Runtime.evaluate', {
        expression: `globalThis[Symbol.for('${key}')].${name}`,
      }).result;
    const internals = propertiesOf(evaluate('witness'))?.internalProperties ?? [];
    const internal = (name: string) => internals.find((property) => property.name === name)?.value;
    const scopes = (propertiesOf(internal('[[Scopes]]'))?.result ?? []).flatMap((scope) => scope.value ?? []);
    const variables = scopes
      .filter(({ description }) => description !== 'Global')
      .reverse()
      .flatMap((scope) => propertiesOf(scope)?.result ?? []);
    // An inner variable may shadow a top-level one, so keep only the outermost of each name.
    const outermost = variables.filter(
      (candidate) => variables.find(({ name }) => name === candidate.name) === candidate,
    );
    const { objectId } = evaluate('value');
    const isValue = ({ value: other }: Runtime.PropertyDescriptor): boolean =>
      other?.type === 'object' &&
      other.objectId !== undefined &&
      ask<Runtime.CallFunctionOnReturnType>('Runtime.callFunctionOn', {
        objectId,
        functionDeclaration: 'function (other) { return this === other; }',
        arguments: [{ objectId: other.objectId }],
      }).result.value === true;
    const variable = outermost.find(isValue)?.name;
    if (variable === undefined) return undefined;

    let url = '';
    session.on('Debugger.scriptParsed', ({ params }) => {
      if (params.scriptId === internal('[[FunctionLocation]]')?.value.scriptId) url = params.url;
    });
    ask('Debugger.enable');
    const file = url.startsWith('file:') ? fileURLToPath(url) : url;
    return isAbsolute(file) ? { file, variable } : undefined;
  } finally {
    Reflect.deleteProperty(main, Symbol.for(key));
    session.disconnect();
  }
}
