create table show (id serial primary key, seats integer not null);
create table booking (
  id serial primary key,
  show_id integer not null references show,
  guest text not null,
  created_at timestamptz not null default now()
);
