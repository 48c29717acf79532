import { ConflictException, Injectable, NotFoundException } from '@nestjs/common';
import { PrismaService } from './prisma.service.js';

@Injectable()
export class EventsService {
  constructor(private readonly prisma: PrismaService) {}

  create(name: string, seats: number) {
    return this.prisma.event.create({ data: { name, seatsLeft: seats } });
  }

  async find(id: number) {
    const event = await this.prisma.event.findUnique({ where: { id }, include: { bookings: true } });
    if (!event) throw new NotFoundException();
    return event;
  }

  book(id: number, email: string) {
    return this.prisma.$transaction(async (tx) => {
      const event = await tx.event.findUnique({ where: { id } });
      if (!event) throw new NotFoundException();
      if (event.seatsLeft < 1) throw new ConflictException('The event is sold out');
      await tx.event.update({ where: { id }, data: { seatsLeft: { decrement: 1 } } });
      return tx.booking.create({ data: { eventId: id, email } });
    });
  }
}
