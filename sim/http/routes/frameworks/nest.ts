/** NestJS has its routes in Express or Fastify. This adds the bodies that its controllers declare with class-validator or zod. */
import type { Schema } from '../json-schema.ts';
import { pathOf, shapeOf } from '../paths.ts';
import { type RouteReader, readEach, type Untyped } from '../reader.ts';
import { objectSchema, schemaOf } from '../schemas.ts';

/** In the order of the enum `RequestMethod`. */
const methods = ['GET', 'POST', 'PUT', 'DELETE', 'PATCH'];
/** The prefix of the metadata key of a parameter with `@Body()`. */
const bodyKey = '3:';

const constraints: Record<string, (...values: Untyped[]) => Schema> = {
  isEmail: () => ({ format: 'email' }),
  isUrl: () => ({ format: 'uri' }),
  isUuid: () => ({ format: 'uuid' }),
  isDateString: () => ({ format: 'date-time' }),
  isString: () => ({ type: 'string' }),
  isInt: () => ({ type: 'integer' }),
  isIn: (values) => ({ enum: [...values] }),
  isEnum: (members, values) => ({ enum: [...(values ?? Object.values(members))] }),
  isLength: (minLength, maxLength) => ({ minLength, maxLength }),
  minLength: (minLength) => ({ minLength }),
  maxLength: (maxLength) => ({ maxLength }),
  min: (minimum) => ({ minimum }),
  matches: (pattern) => ({ pattern: pattern.source ?? pattern }),
};

export const nest: RouteReader = {
  name: 'NestJS',
  read({ objectsWith, routes }) {
    const [reflect] = objectsWith('getMetadata', 'ownKeys');
    if (reflect === undefined) return [];
    const rules = objectsWith('validationMetadatas').flatMap((storage) =>
      [...storage.validationMetadatas.values()].flat(),
    );
    const classes = new Set(objectsWith('metatype').map(({ metatype }) => metatype));
    const controllers = readEach([...classes], (type) =>
      reflect.getMetadata('__controller__', type) ? type : [],
    );
    return controllers.flatMap((controller) =>
      readEach(Object.getOwnPropertyNames(controller.prototype), (name) => {
        const handler = controller.prototype[name];
        const method = methods[reflect.getMetadata('method', handler)];
        const ending = shapeOf(
          pathOf([controller, handler].map((part) => reflect.getMetadata('path', part)).join('/')),
        );
        const [route] = routes
          .filter((other) => other.method === method && shapeOf(other.path).endsWith(ending))
          .sort((left, right) => left.path.length - right.path.length);
        const types = reflect.getMetadata('design:paramtypes', controller.prototype, name);
        const parts = Object.entries<Untyped>(
          reflect.getMetadata('__routeArguments__', controller, name) ?? {},
        )
          .filter(([key]) => key.startsWith(bodyKey))
          .map(([, { data, index }]) => [data, schemaOfClass(types[index], reflect, rules), true] as const);
        if (route === undefined || parts.length === 0) return [];
        return { ...route, body: parts.find(([field]) => field === undefined)?.[1] ?? objectSchema(parts) };
      }),
    );
  },
};

function schemaOfClass(type: Untyped, reflect: Untyped, rules: readonly Untyped[]): Schema {
  if (/^(String|Number|Boolean)$/.test(type?.name)) return { type: type.name.toLowerCase() };
  if (type?.name === 'Date') return { type: 'string', format: 'date-time' };
  const ofClass = rules.filter(({ target }) => type === target || type?.prototype instanceof target);
  if (ofClass.length === 0) return schemaOf(type?.schema) ?? {};
  return objectSchema(
    [...new Set(ofClass.map(({ propertyName }) => propertyName))].map((name) => {
      const ofField = ofClass.filter(({ propertyName }) => propertyName === name);
      const declared = reflect.getMetadata('design:type', type.prototype, name);
      const schema = Object.assign(
        // Leaving out this field ends the recursion in a class that contains itself.
        schemaOfClass(
          declared,
          reflect,
          rules.filter((rule) => !ofField.includes(rule)),
        ),
        ...ofField.map((rule) => constraints[rule.name]?.(...(rule.constraints ?? []))),
      );
      const isRequired = ofField.every((rule) => rule.type !== 'conditionalValidation');
      return [name, declared?.name === 'Array' ? { type: 'array', items: schema } : schema, isRequired];
    }),
  );
}
