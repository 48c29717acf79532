create table invoices (last_number int not null, issued int not null, holder uuid);
insert into invoices values (0, 0, null);
