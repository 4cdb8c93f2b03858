-- The records of idempotency_keys, partitioned by the time of their claim. Expired records are dropped with their whole
-- partition. That costs the same for any number of records, and leaves nothing to vacuum.
--
-- PostgreSQL has no unique key across partitions, so (scope, key) is unique only within each one. The function
-- claim_key_by_time makes a claim atomic: all partitions together never have more than one record of a key.
create table idempotency_keys_by_time (
  scope text not null,
  key text not null,
  request_hash text not null,
  state text not null check (state in ('in_progress', 'completed', 'failed_retryable')),
  recovery_point text not null default 'claimed',
  fencing_token bigint not null default nextval('fencing_tokens'),
  lease_expires_at timestamptz not null,
  created_at timestamptz not null,
  expires_at timestamptz not null,
  -- The record's partition is kept until this time, even if the holder finished long before.
  needed_until timestamptz not null generated always as (greatest(expires_at, lease_expires_at)) stored,
  response_status int,
  response_headers jsonb,
  response_body text
) partition by range (created_at);

create view idempotency_key_partitions as
  select inhrelid::regclass as partition, bounds[1]::timestamptz as starts_at, bounds[2]::timestamptz as ends_at
  from pg_inherits
  join pg_class on pg_class.oid = inhrelid
  cross join regexp_match(pg_get_expr(relpartbound, inhrelid), $$FROM \('(.+)'\) TO \('(.+)'\)$$) as bounds
  where inhparent = 'idempotency_keys_by_time'::regclass;

-- Creates the missing partitions, from now to the given number of periods ahead. A new partition begins where the last
-- one ends, so partitions never overlap, even after downtime or a change of the period. The table is created first and
-- then attached, because creating it as a partition would block other statements.
create function create_key_partitions(period_ms bigint, periods_ahead int) returns int language plpgsql as $$
declare
  period interval := period_ms * interval '1 ms';
  from_time timestamptz;
  to_time timestamptz;
  name text;
  created int := 0;
begin
  -- Replicas create partitions one at a time. The next replica finds that they exist.
  perform pg_advisory_xact_lock(7229100412);
  from_time := greatest(
    (select max(ends_at) from idempotency_key_partitions), date_bin(period, clock_timestamp(), timestamptz 'epoch'));
  while from_time <= clock_timestamp() + periods_ahead * period loop
    to_time := date_bin(period, from_time, timestamptz 'epoch') + period;
    name := 'idempotency_keys_by_time_' || (extract(epoch from from_time) * 1000)::bigint;
    execute format('create table %I (like idempotency_keys_by_time including all, primary key (scope, key))', name);
    execute format('create index on %I (needed_until)', name);
    execute format(
      'alter table idempotency_keys_by_time attach partition %I for values from (%L) to (%L)', name, from_time, to_time);
    from_time := to_time;
    created := created + 1;
  end loop;
  return created;
end
$$;

-- Drops the partitions whose period has passed and whose records are no longer needed. No statement adds a record to a
-- past partition or extends a record there, so an expired partition stays expired.
--
-- A drop needs a lock that blocks every statement on the table. The function waits only briefly for that lock, and
-- otherwise gives up until the next call, because all requests queue behind a waiting drop.
create function drop_key_partitions(lock_timeout_ms int) returns int language plpgsql as $$
declare
  past record;
  is_needed text := 'select exists (select from %s where needed_until > now())';
  found_needed boolean;
  dropped int := 0;
begin
  if not pg_try_advisory_xact_lock(7229100412) then
    return 0;
  end if;
  perform set_config('lock_timeout', lock_timeout_ms::text, true);
  for past in select partition from idempotency_key_partitions where ends_at <= clock_timestamp() order by ends_at loop
    execute format(is_needed, past.partition) into found_needed;
    continue when found_needed;
    begin
      lock table only idempotency_keys_by_time in access exclusive mode;
      -- A claim that began before the end of the period may have committed only now.
      execute format(is_needed, past.partition) into found_needed;
      continue when found_needed;
      execute format('drop table %s', past.partition);
      dropped := dropped + 1;
    exception when lock_not_available then
      return dropped;
    end;
  end loop;
  return dropped;
end
$$;

-- The atomic claim. It searches all partitions. If there is no record, it locks the key, searches again, and claims the
-- key. The second search has its own snapshot, taken after the lock. The lock is held until the claim commits, so the
-- next request sees the claim. A key that already has a record needs no lock.
create function claim_key_by_time(of_scope text, of_key text, new_hash text, lease_ms float8, retention_ms float8)
returns table (
  claimed boolean, fencing_token bigint, request_hash text, state text, lease_left_ms float8, is_expired boolean,
  response_status int, response_headers jsonb, response_body text
) language plpgsql as $$
#variable_conflict use_column
declare
  is_alone boolean;
begin
  foreach is_alone in array array[false, true] loop
    if is_alone then
      perform pg_advisory_xact_lock(hashtextextended(of_scope || of_key, 0));
      -- A session that already holds a lock on a table does not see partitions that were created since. Taking a
      -- stronger lock refreshes its list. Without that, the second search would miss a claim in a new partition. The
      -- lock also prevents a drop between the snapshot of this search and its scan of the partitions.
      lock table only idempotency_keys_by_time in row exclusive mode;
    end if;
    return query
      select false, fencing_token, request_hash, state,
        (extract(epoch from lease_expires_at - clock_timestamp()) * 1000)::float8, expires_at <= clock_timestamp(),
        response_status, response_headers, response_body
      from idempotency_keys_by_time
      where scope = of_scope and key = of_key;
    if found then
      return;
    end if;
  end loop;
  return query
    insert into idempotency_keys_by_time (scope, key, request_hash, state, lease_expires_at, created_at, expires_at)
    values (of_scope, of_key, new_hash, 'in_progress', clock_timestamp() + lease_ms * interval '1 ms',
      clock_timestamp(), clock_timestamp() + retention_ms * interval '1 ms')
    returning true, fencing_token, null::text, null::text, 0::float8, false, null::int, null::jsonb, null::text;
end
$$;

-- The conditional takeover. The record moves to the current partition, so that it does not keep its old partition
-- alive. The previous holder no longer finds its token, and can complete nothing. Only the transaction that deletes the
-- old record inserts the new one, so every snapshot sees one of the two. Returns null if another attempt was faster, or
-- if the holder has finished meanwhile.
create function take_over_key_by_time(
  of_scope text, of_key text, seen_token bigint, new_hash text, lease_ms float8, retention_ms float8
) returns bigint language plpgsql as $$
#variable_conflict use_column
declare
  new_token bigint;
begin
  -- A transaction that has locked the record is about to complete it, so this statement does not wait.
  perform from idempotency_keys_by_time
  where scope = of_scope and key = of_key and fencing_token = seen_token
  for update skip locked;
  if not found then
    return null;
  end if;
  delete from idempotency_keys_by_time
  where scope = of_scope and key = of_key and fencing_token = seen_token
    and case state
      when 'in_progress' then lease_expires_at <= clock_timestamp()
      when 'failed_retryable' then true
      else expires_at <= clock_timestamp()
    end;
  if not found then
    return null;
  end if;
  insert into idempotency_keys_by_time (scope, key, request_hash, state, lease_expires_at, created_at, expires_at)
  values (of_scope, of_key, new_hash, 'in_progress', clock_timestamp() + lease_ms * interval '1 ms',
    clock_timestamp(), clock_timestamp() + retention_ms * interval '1 ms')
  returning fencing_token into new_token;
  return new_token;
end
$$;
