import Fastify from 'fastify';
import { productRoutes } from './products.js';

const app = Fastify({ logger: true });
await app.register(productRoutes);
await app.listen({ host: '0.0.0.0', port: Number(process.env.PORT ?? 3000) });
