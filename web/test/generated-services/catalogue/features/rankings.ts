/** Features that keep things in order. */
import type { Feature, Guard, Row } from '../entries.ts';

const lockList = `await query('select from playlist order by id for update');`;
const findSong = `const [{ id, rank }] = await query('select id, rank from playlist where id = $1', [request.body.song]);`;

const moveAfter = (...steps: string[]): Guard => ({
  wrapper: () => '(request, section) => transaction(section)',
  sections: {
    promote: `${steps.join('\n')}
      await query('update playlist set rank = rank + 1 where rank < $1', [rank]);
      await query('update playlist set rank = 1 where id = $1', [id]);
      return [200, { first: id }];`,
  },
});

/** A song moves to the top, and those that were above it move down. */
const playlist: Feature = {
  schema: () => `create table playlist (id text primary key, rank int);
    insert into playlist values ('intro', 1), ('ballad', 2), ('encore', 3);`,
  variables: { song: ['encore', 'ballad', 'intro'] },
  writes: { promote: { json: { song: '{song}' } } },
  read: `return [200, { items: await sql('select * from playlist order by rank, id') }];`,
  guards: {
    // Locking the rows that exist is enough, because no song is ever added.
    'lock-every-song': moveAfter(lockList, findSong),
    'find-before-lock': {
      ...moveAfter(findSong, lockList),
      flaws: { always: 'the rank is out of date once the lock is granted, which leaves gaps and ties' },
    },
  },
  holds: async ({ number }) =>
    (await number('select count(distinct rank) from playlist where rank between 1 and 3')) === 3,
};

const submitWith = (flags: string) => ({
  submit: `const { team } = request.body;
    const points = Number(request.body.points);
    if (points <= Number(await redis.zscore('highscore:board', team))) return [200, { team, points, isRecord: false }];
    const changed = await redis.zadd('highscore:board', ${flags}, points, team);
    return [200, { team, points, isRecord: changed === 1 }];`,
});

/** A sorted set in Redis keeps the best score of each team. */
const highscore: Feature = {
  variables: { team: ['red', 'blue'], points: [10, 20, 30] },
  writes: { submit: { json: { team: '{team}', points: '{points}' } } },
  read: `const board = await redis.zrevrange('highscore:board', 0, 9, 'WITHSCORES');
    const items = [];
    while (board.length > 0) items.push({ team: board.shift(), points: Number(board.shift()) });
    return [200, { items }];`,
  guards: {
    // The check only saves a write. Scores never fall, and Redis compares them again.
    'only-if-greater': { sections: submitWith(`'GT', 'CH'`) },
    'check-then-add': {
      sections: submitWith(`'CH'`),
      flaws: { always: 'a lower score overwrites a record that was set after the check' },
    },
  },
  async holds({ answers, shown }) {
    const board = shown[0]!.items as readonly Row[];
    return answers('submit').every(({ team, points }) =>
      board.some((best) => best.team === team && Number(best.points) >= Number(points)),
    );
  },
};

export const rankings = { playlist, highscore };
