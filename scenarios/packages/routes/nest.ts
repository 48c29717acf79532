import 'reflect-metadata';
import { Body, Controller, Get, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { IsEmail, IsOptional, Min } from 'class-validator';

class Show {
  @IsEmail() contact!: string;
  @IsOptional() @Min(5) seats?: number;
}

@Controller('shows')
class Shows {
  @Post() add(@Body() _show: Show) {}
  @Get(':id') read() {}
}

@Module({ controllers: [Shows] })
class Theatre {}

await (await NestFactory.create(Theatre)).setGlobalPrefix('api').listen(3000);
