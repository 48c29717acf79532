create table account (id int primary key, balance int not null);
insert into account values (1, 100), (2, 100);
create table doctor (id int primary key, on_call boolean not null);
insert into doctor values (1, true), (2, true);
create table booking (seat int primary key);
create table note (id int primary key);
insert into note values (1);
