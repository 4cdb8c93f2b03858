-- The processor's id of a charge. Neither this id nor that of a receipt is unique. The key layer must prevent a second
-- row for one charge, and a unique constraint would hide its failure.
alter table ledger add column charge text;

create table receipts (
  id uuid primary key default gen_random_uuid(),
  ledger_id bigint not null,
  charge text not null,
  created_at timestamptz not null default clock_timestamp()
);
