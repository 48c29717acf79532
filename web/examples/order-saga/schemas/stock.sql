create table items (name text primary key, units int not null);
create table reservations (order_id int primary key, status text not null);

insert into items values ('lamp', 1000);
