// Serves the functions of the module that its argument names. The pages about stale replicas and stampedes quote them.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

const { getPrice, setPrice } = await import(`./${process.argv[2]}.js`);

createServer(async (request, response) => {
  const work = request.method === 'PUT' ? setPrice('1', (await json(request)).price) : getPrice('1');
  const price = await work.catch(() => {
    response.statusCode = 500;
  });
  response.end(JSON.stringify({ price }));
}).listen(80);
