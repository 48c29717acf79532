import { IsEmail, IsInt, IsString, Min } from 'class-validator';

export class CreateEventDto {
  @IsString()
  name!: string;

  @IsInt()
  @Min(1)
  seats!: number;
}

export class CreateBookingDto {
  @IsEmail()
  email!: string;
}
