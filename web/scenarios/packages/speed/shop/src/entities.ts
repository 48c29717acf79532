import { Column, CreateDateColumn, Entity, PrimaryGeneratedColumn } from 'typeorm';
@Entity()
export class Account {
  @PrimaryGeneratedColumn() id: number;
  @Column() email: string;
  @Column() hash: string;
  @Column({ default: 100 }) balance: number;
}
@Entity()
export class Product {
  @PrimaryGeneratedColumn() id: number;
  @Column() name: string;
  @Column() price: number;
  @Column() stock: number;
}
@Entity()
export class Purchase {
  @PrimaryGeneratedColumn() id: number;
  @Column() accountId: number;
  @Column() productId: number;
  @Column({ default: false }) cancelled: boolean;
  @CreateDateColumn() createdAt: Date;
}
@Entity()
export class Review {
  @PrimaryGeneratedColumn() id: number;
  @Column() accountId: number;
  @Column() productId: number;
  @Column() stars: number;
}
