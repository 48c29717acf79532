create table visit (id uuid primary key default gen_random_uuid(), at timestamptz default now(), weight int not null);
