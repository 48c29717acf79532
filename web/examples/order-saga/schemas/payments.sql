create table charges (order_id int primary key, amount int not null);
