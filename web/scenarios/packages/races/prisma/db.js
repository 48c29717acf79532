import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from '../../../../../scenarios/packages/prisma/generated/prisma/client/client.ts';

export const prisma = new PrismaClient({ adapter: new PrismaPg({ host: 'db', user: 'postgres' }) });
