-- The state of an operation that calls the processor. These columns are valid from the recovery point 'intent-recorded'
-- on. That step overwrites what an earlier operation left under the same key.
alter table idempotency_keys
  -- Sent to the processor as its idempotency key.
  add column downstream_key text,
  -- The caller and the fields, which are needed to finish the operation without its request.
  add column downstream_intent jsonb,
  -- The id and status of the charge, as the processor reported them.
  add column downstream_outcome jsonb,
  -- Since when the outcome has been unknown. Null if it is known.
  add column held_since timestamptz,
  -- How often the reconciler checked and found nothing, and when it checks again.
  add column tries int not null default 0,
  add column next_look_at timestamptz;

-- The index uses a column that orders never set. With an index on the state or the recovery point, the completion of
-- every order would write to it.
create index idempotency_keys_held_since on idempotency_keys (held_since) where held_since is not null;

-- The processor's id of a charge. Neither this id nor that of a receipt is unique. The key layer must prevent a second
-- row for one charge, and a unique constraint would hide its failure.
alter table ledger add column charge text;

create table receipts (
  id uuid primary key default gen_random_uuid(),
  ledger_id bigint not null,
  charge text not null,
  created_at timestamptz not null default clock_timestamp()
);
