// A worker whose every attempt fails, and that swallows the error as some libraries do.
import pg from 'pg';

const pool = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
const work = 'with job as (delete from note returning id) insert into account select id, 0 from job';

setInterval(() => pool.query(work).catch(() => {}), 500);
