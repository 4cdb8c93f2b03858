-- Each token is used only once. A counter for each record would restart when a record is removed and its key is claimed
-- again. An earlier holder could then complete the claim of a later one.
create sequence fencing_tokens;

select setval('fencing_tokens', coalesce(max(fencing_token), 1)) from idempotency_keys;

alter table idempotency_keys alter fencing_token set default nextval('fencing_tokens');
