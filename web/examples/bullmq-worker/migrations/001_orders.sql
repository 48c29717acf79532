create table orders (
  id uuid primary key default gen_random_uuid(),
  amount integer not null,
  status text not null default 'pending'
);
