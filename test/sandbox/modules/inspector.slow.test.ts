import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const sandbox = new URL('../../../sim/sandbox/', import.meta.url);

// The search covers the whole heap. That of this process may hold what hundreds of tests have left, so a new process does it.
test('the objects of a context are found without evaluating in any other, which may be garbage', () => {
  const program = `
    import { Session } from 'node:inspector';
    import { createInspectableContext } from '${sandbox}guards/inspection.ts';
    import { objectsOf } from '${sandbox}modules/inspector.ts';
    const [, global] = Array.from({ length: 3 }, createInspectableContext);
    const object = global.JSON.parse('{}');
    const { post } = Session.prototype;
    let evaluations = 0;
    Session.prototype.post = function (method, ...rest) {
      if (method === 'Runtime.evaluate') evaluations += 1;
      return post.call(this, method, ...rest);
    };
    const isFound = objectsOf(global).includes(object);
    console.log(JSON.stringify({ isFound, evaluations }));`;
  const out = execFileSync(process.execPath, ['--input-type=module', '--eval', program], {
    encoding: 'utf8',
  });
  expect(JSON.parse(out)).toEqual({ isFound: true, evaluations: 1 });
});
