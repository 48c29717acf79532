create table account (id int primary key, balance int not null);
insert into account select id, 100 from generate_series(1, 3) id;
