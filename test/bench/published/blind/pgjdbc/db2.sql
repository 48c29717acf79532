create table accounts (name text primary key, balance bigint not null);
insert into accounts values ('c', 1000), ('d', 1000);
