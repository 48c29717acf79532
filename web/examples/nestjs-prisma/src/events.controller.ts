import { Body, Controller, Get, Param, ParseIntPipe, Post } from '@nestjs/common';
import { CreateBookingDto, CreateEventDto } from './events.dto.js';
import { EventsService } from './events.service.js';

@Controller('events')
export class EventsController {
  constructor(private readonly events: EventsService) {}

  @Post()
  create(@Body() { name, seats }: CreateEventDto) {
    return this.events.create(name, seats);
  }

  @Get(':id')
  find(@Param('id', ParseIntPipe) id: number) {
    return this.events.find(id);
  }

  @Post(':id/bookings')
  book(@Param('id', ParseIntPipe) id: number, @Body() { email }: CreateBookingDto) {
    return this.events.book(id, email);
  }
}
