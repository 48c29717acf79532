create table product (id int primary key, price int not null);
insert into product values (1, 0);
