create table payments (
  id uuid primary key default gen_random_uuid(),
  caller text not null,
  reference text not null,
  amount numeric not null,
  currency text not null,
  item text not null,
  is_captured boolean not null default false
);
