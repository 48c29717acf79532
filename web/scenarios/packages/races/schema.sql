create table account (id int primary key, balance int not null);
insert into account select generate_series(1, 9), 100;
create table booking (seat int primary key);
create table course (id int primary key, capacity int not null);
insert into course values (1, 1);
create table enrolment (id serial primary key, course_id int not null references course);
create table doctor (id int primary key, shift int not null, on_call boolean not null default true);
insert into doctor values (1, 1), (2, 1), (3, 2), (4, 2), (5, 3), (6, 3);
create table purchase (id serial primary key, amount int not null);
create table job (id int primary key, status text not null default 'waiting', runs int not null default 0);
create table payment (key text primary key);
create table customer (email text primary key);
create table outbox (id serial primary key, email text not null);
create table product (id int primary key, price int not null, version int not null);
insert into product values (1, 10, 1);

-- A script can hold up requests, but not workers. This makes their claims overlap whatever the seed is.
create function hesitate() returns trigger language plpgsql as 'begin perform pg_sleep(0.1); return null; end';
create trigger hesitate before update on job for each statement execute function hesitate();
-- A script cannot interrupt a single statement either. This holds an insert after it has counted the rows.
create trigger hesitate after insert on enrolment for each statement execute function hesitate();
