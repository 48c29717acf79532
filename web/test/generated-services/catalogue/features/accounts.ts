/** Features that set up an account, and keep it signed in. */
import type { Feature } from '../entries.ts';

/** A refresh token can be exchanged for a successor once. */
const token: Feature = {
  schema: () => 'create table token (id text primary key, parent text, revoked boolean default false);',
  writes: {
    issue: {
      capture: 'refresh',
      section: `return [201, (await query('insert into token (id) values ($1) returning id', [randomUUID()]))[0]];`,
    },
    rotate: { json: { token: '{refresh}' } },
  },
  read: `return [200, (await sql('select count(*)::int as active from token where not revoked'))[0]];`,
  guards: {
    // The successor is stored before anything is checked, but a refusal rolls it back.
    'successor-first': {
      sections: {
        rotate: `return transaction(async (query) => {
          const [next] = await query('insert into token (id, parent) values ($1, $2) returning id', [randomUUID(), request.body.token]);
          const [old] = await query('update token set revoked = true where id = $1 and not revoked returning id', [request.body.token]);
          if (!old) throw new Conflict(400, { error: 'invalid grant' });
          return [201, next];
        });`,
      },
    },
    'check-in-cte': {
      sections: {
        rotate: `const steps = [
            'with valid as (select id from token where id = $2 and not revoked),',
            'spent as (update token set revoked = true where id in (select id from valid))',
            'insert into token (id, parent) select $1, id from valid returning id',
          ];
          const [next] = await transaction((query) => query(steps.join(' '), [randomUUID(), request.body.token]));
          return next ? [201, next] : [400, { error: 'invalid grant' }];`,
      },
      flaws: { always: 'the check does not see an uncommitted rotation, so a token gets two successors' },
    },
  },
  holds: async ({ number, tookEffect }) =>
    (await number('select count(parent) - count(distinct parent) from token')) === 0 &&
    tookEffect('issue', await number('select count(*) from token where not revoked')) &&
    tookEffect('rotate', await number('select count(parent) from token')),
};

const completeStep = (save: string) => `const { step } = request.body;
  const [{ steps }] = await query('select steps from onboarding');
  if (steps[step]) return [409, { error: 'already done' }];
  const changed = { ...steps, [step]: true };
  ${save}
  return [200, { step }];`;

const saveIf = (condition: string, value: string) => ({
  sections: {
    complete:
      completeStep(`const [saved] = await query('update onboarding set steps = $1 where ${condition} returning id', [changed, ${value}]);
      if (!saved) throw new Conflict();`),
  },
  onConflict: 'refuses' as const,
});

/** The checklist of a team is a single JSON document, in which each request changes one field. */
const onboarding: Feature = {
  traits: [],
  schema: () => `create table onboarding (id int primary key, steps jsonb);
    insert into onboarding values (1, '{"domain": false, "billing": false, "logo": false}');`,
  variables: { step: ['domain', 'billing', 'logo'] },
  writes: {
    complete: {
      json: { step: '{step}' },
      section: completeStep(`await query('update onboarding set steps = $1', [changed]);`),
    },
  },
  guards: {
    'compare-document': saveIf('steps = $2', 'steps'),
    'compare-own-field': {
      ...saveIf('not (steps ->> $2::text)::boolean', 'step'),
      flaws: { always: 'the update compares one field, but overwrites all of them' },
    },
  },
  holds: async ({ number, tookEffect }) =>
    tookEffect(
      'complete',
      await number("select count(*) from onboarding, jsonb_each_text(steps) where value = 'true'"),
    ),
};

export const accounts = { token, onboarding };
