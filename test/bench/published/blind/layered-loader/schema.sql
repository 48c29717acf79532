create table item (key text primary key, value integer not null);
