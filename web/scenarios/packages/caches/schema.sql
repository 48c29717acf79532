create table product (id text primary key, price int not null);
insert into product values ('1', 10);
