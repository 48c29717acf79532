import hapi from '@hapi/hapi';

const server = hapi.server({ port: 3000 });
server.route({ method: 'POST', path: '/api/shows', handler: () => ({}) });
server.route({ method: 'GET', path: '/api/shows/{id}', handler: () => ({}) });
server.route({ method: 'GET', path: '/files/{path*}', handler: () => ({}) });
await server.start();
