/**
 * Finds the routes of NestJS controllers, and their bodies in the classes of their parameters. It reads what the TypeScript compiler makes
 * of decorators: `__decorate([Post('login'), __param(0, Body()), __metadata('design:paramtypes', [Login])], Users.prototype, 'login')`.
 */
import type { AnyNode, CallExpression, Identifier } from 'acorn';
import { full } from 'acorn-walk';
import {
  type Code,
  callsIn,
  type Located,
  literalText,
  nameOf,
  type ParsedModule,
  propertyOf,
  rootOf,
} from './code.ts';
import { type BodyPath, markOf } from './fields.ts';
import { type DeclaredRoute, routePath } from './routes.ts';

/** A class or one of its members, with its decorators. */
interface Decorated {
  readonly module: ParsedModule;
  readonly owner: string | undefined;
  readonly member: string | undefined;
  readonly decorators: readonly CallExpression[];
}

const methods = /^(Get|Post|Put|Patch|Delete)$/;
/** Classes inside each other are followed this far. */
const depthMax = 3;

export const findControllerRoutes = (code: Code): DeclaredRoute[] => new Controllers(code).routes();

class Controllers {
  readonly #code: Code;
  readonly #all: readonly Decorated[];
  readonly #prefix: string;
  readonly #hasVersions: boolean;

  constructor(code: Code) {
    const calls = callsIn(code);
    const callOf = (name: string) => calls.find(({ node }) => nameOf(node.callee) === name);
    const prefix = callOf('setGlobalPrefix');
    this.#code = code;
    this.#all = calls.flatMap(({ module, node }) => decoratedBy(module, node));
    // A prefix that comes from the configuration cannot be read here, so the usual one is assumed.
    this.#prefix =
      prefix === undefined ? '' : (code.textAt(prefix.module, prefix.node.arguments[0]) ?? 'api');
    this.#hasVersions = callOf('enableVersioning') !== undefined;
  }

  routes(): DeclaredRoute[] {
    return this.#all.flatMap((handler): DeclaredRoute[] => {
      const { module, owner, decorators } = handler;
      const route = decorators.find(({ callee }) => methods.test(nameOf(callee) ?? ''));
      const base = route && this.#baseOf(module, owner);
      if (route === undefined || base === undefined) return [];
      const method = nameOf(route.callee)!.toUpperCase();
      const path = routePath(base, this.#code.textAt(module, route.arguments[0]) ?? '');
      return path.includes('*') ? [] : [{ method, path, body: this.#bodyOf(handler, method === 'POST') }];
    });
  }

  /** Where the routes of a class begin. Undefined if it is no controller. */
  #baseOf(module: ParsedModule, owner: string | undefined): string | undefined {
    const [controller] = this.#partsOf(module, owner).flatMap((part) => named(part, 'Controller'));
    if (controller === undefined) return undefined;
    const [options] = controller.arguments;
    const version = this.#hasVersions ? literalText(propertyOf(options, 'version')) : undefined;
    const path = this.#code.textAt(module, propertyOf(options, 'path') ?? options) ?? '';
    return routePath(this.#prefix, version === undefined ? '' : `v${version}`, path);
  }

  #bodyOf(handler: Decorated, isMinimal: boolean): BodyPath[] {
    const types = metadataOf(handler, 'design:paramtypes');
    return named(handler, '__param').flatMap(({ arguments: [index, decorator] }) => {
      if (decorator?.type !== 'CallExpression' || nameOf(decorator.callee) !== 'Body') return [];
      const start = [literalText(decorator.arguments[0]) ?? []].flat();
      const type =
        types?.type === 'ArrayExpression' && index?.type === 'Literal' && types.elements[Number(index.value)];
      const fields = type ? this.#fieldsOf({ module: handler.module, node: type }, isMinimal, 0) : [];
      return [start, ...fields.map((path) => [...start, ...path])];
    });
  }

  /**
   * The fields of the classes that an expression names, and of the classes that they extend.
   * @param isMinimal leaves out optional fields
   */
  #fieldsOf({ module, node }: Located, isMinimal: boolean, depth: number): BodyPath[] {
    if (depth > depthMax) return [];
    return namesIn(node).flatMap((name) => {
      const found = this.#code.definitionOf({ module, node: name });
      if (found === undefined) return depth > 0 ? [markOf(name.name)] : [];
      const parent = 'superClass' in found.node ? found.node.superClass : undefined;
      const inherited = parent ? this.#fieldsOf({ ...found, node: parent }, isMinimal, depth + 1) : [];
      const ownParts = this.#partsOf(found.module, name.name)
        .filter((part) => part.member !== undefined && !(isMinimal && named(part, 'IsOptional').length > 0))
        .flatMap((field) => this.#pathsOf(field, isMinimal, depth + 1));
      return [...inherited, ...ownParts];
    });
  }

  #pathsOf(field: Decorated, isMinimal: boolean, depth: number): BodyPath[] {
    const below = (node: AnyNode | undefined) =>
      node === undefined ? [] : this.#fieldsOf({ module: field.module, node }, isMinimal, depth);
    const declared = metadataOf(field, 'design:type');
    // Only class-transformer's decorator tells what is in a list.
    const elements =
      declared && nameOf(declared) === 'Array' ? below(named(field, 'Type')[0]?.arguments[0]) : [];
    const paths = elements.length > 0 ? elements.map((path) => ['*', ...path]) : below(declared);
    return [[], ...paths].map((path) => [field.member!, ...path]);
  }

  #partsOf = (module: ParsedModule, owner: string | undefined): Decorated[] =>
    this.#all.filter((part) => part.module === module && part.owner === owner);
}

function decoratedBy(
  module: ParsedModule,
  { callee, arguments: [list, target, key] }: CallExpression,
): Decorated[] {
  if (nameOf(callee) !== '__decorate' || list?.type !== 'ArrayExpression' || target === undefined) return [];
  const decorators = list.elements.filter((element) => element?.type === 'CallExpression');
  return [{ module, owner: rootOf(target), member: literalText(key), decorators }];
}

const named = ({ decorators }: Decorated, name: string): CallExpression[] =>
  decorators.filter(({ callee }) => nameOf(callee) === name);

const metadataOf = (decorated: Decorated, key: string): AnyNode | undefined =>
  named(decorated, '__metadata').find((call) => literalText(call.arguments[0]) === key)?.arguments[1];

/** The capitalised names in an expression. The compiler guards an imported type with a test whether it exists. */
function namesIn(expression: AnyNode): Identifier[] {
  const names = new Map<string, Identifier>();
  full(expression, (node) => {
    if (node.type === 'Identifier' && /^[A-Z]/.test(node.name)) names.set(node.name, node);
  });
  return [...names.values()];
}
