create table accounts (name text primary key, balance bigint not null);
insert into accounts values ('a', 1000), ('b', 1000);
