import { Module } from '@nestjs/common';
import { EventsController } from './events.controller.js';
import { EventsService } from './events.service.js';
import { PrismaService } from './prisma.service.js';

@Module({ controllers: [EventsController], providers: [EventsService, PrismaService] })
export class AppModule {}
