import Router from '@koa/router';
import Koa from 'koa';
import mount from 'koa-mount';

const shows = new Router().post('/', () => {}).get('/:id', () => {});
export const api = new Koa().use(new Router().use('/shows', shows.routes()).routes());
new Koa().use(mount('/api', api)).listen(3000);
