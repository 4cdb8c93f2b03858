-- Each token is used only once. A counter for each record would restart when a record is removed and its key is claimed
-- again. An earlier holder could then complete the claim of a later one.
create sequence fencing_tokens;

create table idempotency_keys (
  scope text not null,
  key text not null,
  request_hash text not null,
  state text not null check (state in ('in_progress', 'completed', 'failed_retryable')),
  recovery_point text not null default 'claimed',
  fencing_token bigint not null default nextval('fencing_tokens'),
  lease_expires_at timestamptz not null,
  created_at timestamptz not null,
  expires_at timestamptz not null,
  response_status int,
  response_headers jsonb,
  response_body text,

  -- The state of an operation that calls the processor. These columns are valid from the recovery point
  -- 'intent-recorded' on. That step overwrites what an earlier operation left under the same key.

  -- Sent to the processor as its idempotency key.
  downstream_key text,
  -- The caller and the fields, which are needed to finish the operation without its request.
  downstream_intent jsonb,
  -- The id and status of the charge, as the processor reported them.
  downstream_outcome jsonb,
  -- Since when the outcome has been unknown. Null if it is known.
  held_since timestamptz,
  -- How often the reconciler checked and found nothing, and when it checks again.
  tries int not null default 0,
  next_look_at timestamptz,
  primary key (scope, key)
);

-- The cleanup starts with the oldest records, so it never has to read the others.
create index idempotency_keys_expires_at on idempotency_keys (expires_at);

-- The index uses a column that only a call sets. With an index on the state or the recovery point, the completion of
-- every operation would write to it.
create index idempotency_keys_held_since on idempotency_keys (held_since) where held_since is not null;
