// A shop. With RACE=1, a purchase reads the product without locking it, so the last item can be sold twice.
// biome-ignore-all lint/style/useImportType: NestJS injects by the classes of parameters, which must exist at run time.
import 'reflect-metadata';
import {
  Body,
  type CanActivate,
  ConflictException,
  Controller,
  type ExecutionContext,
  Get,
  Injectable,
  Module,
  NotFoundException,
  Param,
  ParseIntPipe,
  Post,
  Put,
  Req,
  UnauthorizedException,
  UseGuards,
  ValidationPipe,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { JwtModule, JwtService } from '@nestjs/jwt';
import { TypeOrmModule } from '@nestjs/typeorm';
import * as bcrypt from 'bcrypt';
import { IsEmail, IsInt, Max, Min, MinLength } from 'class-validator';
import { DataSource } from 'typeorm';
import { Account, Product, Purchase, Review } from './entities';

class Credentials {
  @IsEmail() email: string;
  @MinLength(6) password: string;
}
class Order {
  @IsInt() productId: number;
}
class Rating {
  @IsInt() @Min(1) @Max(5) stars: number;
}
class Amount {
  @IsInt() @Min(1) amount: number;
}
const lock = { mode: 'pessimistic_write' } as const;

@Injectable()
class Auth implements CanActivate {
  constructor(private jwt: JwtService) {}
  async canActivate(context: ExecutionContext) {
    const request = context.switchToHttp().getRequest();
    try {
      request.user = (await this.jwt.verifyAsync(request.headers.authorization.slice(7))).sub;
    } catch {
      throw new UnauthorizedException();
    }
    return true;
  }
}

@Controller('auth')
class AuthController {
  constructor(
    private db: DataSource,
    private jwt: JwtService,
  ) {}
  @Post('signup') async signUp(@Body() { email, password }: Credentials) {
    const { id } = await this.db.manager.save(Account, { email, hash: await bcrypt.hash(password, 10) });
    return { id };
  }
  @Post('login') async logIn(@Body() { email, password }: Credentials) {
    const account = await this.db.manager.findOneBy(Account, { email });
    if (!account || !(await bcrypt.compare(password, account.hash))) throw new UnauthorizedException();
    return { token: await this.jwt.signAsync({ sub: account.id }) };
  }
}

@Controller()
@UseGuards(Auth)
class ShopController {
  constructor(private db: DataSource) {}
  @Get('products') products() {
    return this.db.manager.find(Product, { order: { id: 'ASC' } });
  }
  @Get('me') async me(@Req() { user }) {
    const { email, balance } = await this.db.manager.findOneBy(Account, { id: user });
    return { email, balance };
  }
  @Get('purchases') purchases(@Req() { user }) {
    return this.db.manager.find(Purchase, { where: { accountId: user }, order: { id: 'ASC' } });
  }
  @Get('products/:id/reviews') reviews(@Param('id', ParseIntPipe) productId: number) {
    return this.db.manager.findBy(Review, { productId });
  }
  @Post('deposits') async deposit(@Req() { user }, @Body() { amount }: Amount) {
    await this.db.manager.increment(Account, { id: user }, 'balance', amount);
    return { amount };
  }
  @Put('products/:id/review') async review(
    @Req() { user },
    @Param('id', ParseIntPipe) productId: number,
    @Body() { stars }: Rating,
  ) {
    await this.db.manager.upsert(Review, { accountId: user, productId, stars }, ['accountId', 'productId']);
    return { stars };
  }
  @Post('purchases') buy(@Req() { user }, @Body() { productId }: Order) {
    return this.db.transaction(async (m) => {
      const product = await m.findOne(Product, {
        where: { id: productId },
        ...(process.env.RACE ? {} : { lock }),
      });
      if (!product) throw new NotFoundException();
      if (product.stock < 1) throw new ConflictException('sold out');
      await m.update(Product, productId, { stock: product.stock - 1 });
      await m.decrement(Account, { id: user }, 'balance', product.price);
      return m.save(Purchase, { accountId: user, productId });
    });
  }
}

@Module({
  imports: [
    TypeOrmModule.forRoot({
      type: 'postgres',
      url: process.env.DATABASE_URL,
      entities: [Account, Product, Purchase, Review],
    }),
    JwtModule.register({ secret: 'made-up', signOptions: { expiresIn: '1h' } }),
  ],
  controllers: [AuthController, ShopController],
})
class AppModule {}

NestFactory.create(AppModule).then((app) =>
  app.useGlobalPipes(new ValidationPipe({ whitelist: true })).listen(process.env.PORT ?? 3000),
);
