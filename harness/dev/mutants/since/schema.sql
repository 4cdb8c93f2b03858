select pg_advisory_xact_lock(1);
create table if not exists wallets (id int primary key, balance int default 100);
create table if not exists redemptions (id serial primary key, voucher_id int);
create unique index if not exists once_each on redemptions (voucher_id);
create table if not exists products (id int primary key, stock int default 50);
create table if not exists orders (id int primary key, status text default 'open');
create table if not exists invoices (id int primary key, status text default 'open');
create table if not exists payouts (id int primary key, status text default 'sending', made_at timestamptz default now());
create table if not exists parcels (id int primary key, status text default 'packed');
create table if not exists postage (id int primary key, balance int default 9000);

create or replace view waiting as select * from parcels where status = 'packed';

create or replace function ship(parcel int) returns boolean language plpgsql as $$
begin
  update waiting set status = 'shipped' where id = parcel;
  return found;
end $$;

insert into wallets (id) values (1) on conflict do nothing;
insert into products (id) values (1) on conflict do nothing;
insert into orders (id) values (1) on conflict do nothing;
insert into invoices (id) values (1) on conflict do nothing;
insert into parcels (id) values (1) on conflict do nothing;
insert into postage (id) values (1) on conflict do nothing;
