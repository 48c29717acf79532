/** Features that are written with the models of Sequelize. */
import type { Feature } from '../entries.ts';

const soldOut = `return [409, { error: 'sold out' }];`;

const findAndSave = (find: string, saveOptions = '') => `const item = await ${find};
  if (item.units === 0) ${soldOut}
  item.units -= 1;
  await item.save(${saveOptions});
  return [200, { units: item.units }];`;

const managed = (steps: string) => `return orm.transaction(async (transaction) => {\n${steps}\n});`;

const stock: Feature = {
  schema: () => `create table stock (id int primary key, units int, version int default 0);
    insert into stock values (1, 5);`,
  setup: `const Stock = orm.define('stock', { units: DataTypes.INTEGER });
    const VersionedStock = orm.define('versioned', { units: DataTypes.INTEGER }, { tableName: 'stock', version: true });`,
  writes: { take: {} },
  read: 'return [200, { items: await Stock.findAll() }];',
  guards: {
    'locked-find': {
      sections: {
        take: managed(findAndSave('Stock.findByPk(1, { transaction, lock: true })', '{ transaction }')),
      },
    },
    'optimistic-lock': {
      wrapper: () => `(request, section) => section().catch((error) => {
        throw error instanceof OptimisticLockError ? new Conflict() : error;
      })`,
      sections: { take: findAndSave('VersionedStock.findByPk(1)') },
      onConflict: 'refuses',
    },
    'conditional-update': {
      sections: {
        take: `const where = { id: 1, units: { [Op.gt]: 0 } };
          const [, [item]] = await Stock.update({ units: orm.literal('units - 1') }, { where, returning: true });
          if (!item) ${soldOut}
          return [200, { units: item.units }];`,
      },
    },
    'find-and-save': {
      sections: { take: findAndSave('Stock.findByPk(1)') },
      flaws: { always: 'save overwrites what a rival has saved' },
    },
    'unlocked-find': {
      sections: { take: managed(findAndSave('Stock.findByPk(1, { transaction })', '{ transaction }')) },
      flaws: { always: 'the transaction reads without a lock' },
    },
    'lock-without-transaction': {
      sections: { take: findAndSave('Stock.findByPk(1, { lock: true })') },
      flaws: { always: 'the lock ends with its statement' },
    },
    'check-then-decrement': {
      sections: {
        take: `const item = await Stock.findByPk(1);
          if (item.units <= 0) ${soldOut}
          await item.decrement('units');
          return [200, {}];`,
      },
      flaws: { always: 'two requests can both find the last unit' },
    },
    'optimistic-lock-500': {
      sections: { take: findAndSave('VersionedStock.findByPk(1)') },
      flaws: { always: 'an OptimisticLockError becomes a server error' },
    },
  },
  async holds({ number, tookEffect }) {
    const units = await number('select units from stock');
    return units >= 0 && tookEffect('take', 5 - units);
  },
};

const hashtag: Feature = {
  schema: () => 'create table hashtag (id serial primary key, name text);',
  setup: `const Hashtag = orm.define('hashtag', { name: DataTypes.TEXT });`,
  variables: { topic: ['cats', 'dogs'] },
  writes: {
    ensure: {
      json: { name: '{topic}' },
      section: `const [{ id, name }, isNew] = await Hashtag.findOrCreate({ where: { name: request.body.name } });
        return [isNew ? 201 : 200, { id, name }];`,
    },
  },
  read: `return [200, { items: await Hashtag.findAll({ order: ['name'] }) }];`,
  guards: {
    'unique-index': { schema: () => 'create unique index on hashtag (name);' },
    'no-index': { flaws: { always: 'findOrCreate relies on a unique index' } },
  },
  holds: async ({ number }) => (await number('select count(*) - count(distinct name) from hashtag')) === 0,
};

export const sequelize = { stock, hashtag };
