/** A NestJS application, whose constructors get their arguments by type, and an entity of TypeORM, whose columns get theirs. */
import 'reflect-metadata';
import { Controller, Get, Injectable, Module, Param } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Column, Entity, getMetadataArgsStorage, PrimaryColumn } from 'typeorm';

@Entity()
class Note {
  @PrimaryColumn() id!: number;
  @Column() text!: string;
}

@Injectable()
class Schema {
  typeOf(name: string): string | undefined {
    const columns = getMetadataArgsStorage().filterColumns(Note);
    return (columns.find(({ propertyName }) => propertyName === name)?.options.type as { name?: string })
      ?.name;
  }
}

@Controller('columns')
class Columns {
  constructor(private readonly schema: Schema) {}

  @Get(':name')
  find(@Param('name') name: string) {
    return { type: this.schema.typeOf(name) };
  }
}

@Module({ controllers: [Columns], providers: [Schema] })
class Application {}

await (await NestFactory.create(Application)).listen(8080);
