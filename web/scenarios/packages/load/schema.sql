create table note (id serial primary key, text text);
create table audit (what text);
create table team (id int primary key, seats int not null);
create table member (id serial primary key, team int references team);
create table migration (name text);
create table account (id int primary key, balance int not null);
insert into team values (1, 100);
insert into account values (1, 0);
