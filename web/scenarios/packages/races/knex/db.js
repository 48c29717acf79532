import createKnex from 'knex';

export const knex = createKnex({ client: 'pg', connection: 'postgres://postgres@db/postgres' });
