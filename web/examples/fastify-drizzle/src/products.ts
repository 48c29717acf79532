import { eq } from 'drizzle-orm';
import type { FastifyInstance } from 'fastify';
import { db } from './db.js';
import { deliveries, products } from './schema.js';

const params = { type: 'object', properties: { id: { type: 'integer' } } };
const newProduct = { type: 'object', required: ['name'], properties: { name: { type: 'string' } } };
const newDelivery = {
  type: 'object',
  required: ['quantity'],
  properties: { quantity: { type: 'integer', minimum: 1 } },
};

export async function productRoutes(app: FastifyInstance) {
  app.get('/products', async () => db.select().from(products).orderBy(products.id));

  app.post<{ Body: { name: string } }>(
    '/products',
    { schema: { body: newProduct } },
    async (request, reply) => {
      const [product] = await db.insert(products).values({ name: request.body.name }).returning();
      return reply.code(201).send(product);
    },
  );

  app.post<{ Params: { id: number }; Body: { quantity: number } }>(
    '/products/:id/deliveries',
    { schema: { params, body: newDelivery } },
    async (request, reply) => {
      const delivery = await receive(request.params.id, request.body.quantity);
      if (!delivery) return reply.code(404).send({ message: 'Product not found' });
      return reply.code(201).send(delivery);
    },
  );
}

function receive(productId: number, quantity: number) {
  return db.transaction(async (tx) => {
    const [product] = await tx.select().from(products).where(eq(products.id, productId));
    if (!product) return undefined;
    const stock = product.stock + quantity;
    await tx.update(products).set({ stock }).where(eq(products.id, productId));
    const [delivery] = await tx.insert(deliveries).values({ productId, quantity }).returning();
    return delivery;
  });
}
