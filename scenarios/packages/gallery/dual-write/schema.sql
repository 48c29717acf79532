create table orders (id serial primary key);
create table outbox (order_id int primary key);
