// Deposits that a job books. A worker leases the job, and the number of its attempt fences off a former owner.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const tables = `
select pg_advisory_xact_lock(1);
create table if not exists accounts (id serial primary key, balance bigint default 0);
create table if not exists deposits (id serial primary key, key text unique, fingerprint text, account_id int, amount bigint);
create table if not exists entries (id serial primary key, account_id int, amount bigint);
create table if not exists jobs (
  id serial primary key, deposit_id int, status text default 'queued', attempt int default 0, run_at timestamptz default now());
insert into accounts (id) values (1), (2) on conflict do nothing`

var (
	pool        *pgxpool.Pool
	ctx         = context.Background()
	errMismatch = errors.New("the key belongs to another request")
)

type deposit struct {
	Account int64 `json:"account"`
	Amount  int64 `json:"amount"`
}

func main() {
	var err error
	if pool, err = pgxpool.New(ctx, os.Getenv("DATABASE_URL")); err != nil {
		log.Fatal(err)
	}
	if _, err := pool.Exec(ctx, tables, pgx.QueryExecModeSimpleProtocol); err != nil {
		log.Fatal(err)
	}
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			if err := work(); err != nil && !errors.Is(err, pgx.ErrNoRows) {
				log.Print(err)
			}
		}
	}()
	http.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("POST /deposits", handle)
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func handle(w http.ResponseWriter, r *http.Request) {
	var asked deposit
	err := json.NewDecoder(r.Body).Decode(&asked)
	key := r.Header.Get("Idempotency-Key")
	if err != nil || key == "" || asked.Amount <= 0 || asked.Account < 1 || asked.Account > 2 {
		http.Error(w, "expected a key, an account, and an amount", 400)
		return
	}
	switch id, err := accept(key, asked); {
	case errors.Is(err, errMismatch):
		http.Error(w, err.Error(), 422)
	case err != nil:
		http.Error(w, "please try again", 500)
	default:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(202)
		fmt.Fprintf(w, `{"id":%d}`, id)
	}
}

func accept(key string, asked deposit) (id int64, err error) {
	fingerprint := fmt.Sprintln(asked.Account, asked.Amount)
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		claim, err := tx.Exec(ctx, "insert into deposits (key, fingerprint, account_id, amount) values ($1, $2, $3, $4) on conflict do nothing",
			key, fingerprint, asked.Account, asked.Amount)
		if err != nil {
			return err
		}
		var known string
		if err := tx.QueryRow(ctx, "select id, fingerprint from deposits where key = $1", key).Scan(&id, &known); err != nil {
			return err
		}
		if known != fingerprint {
			return errMismatch
		}
		if claim.RowsAffected() == 0 {
			return nil
		}
		_, err = tx.Exec(ctx, "insert into jobs (deposit_id) values ($1)", id)
		return err
	})
	return id, err
}

func work() error {
	var job, id, attempt, account, amount int64
	err := pool.QueryRow(ctx, `update jobs set attempt = attempt + 1, run_at = now() + interval '30 s'
		where id = (select id from jobs where status = 'queued' and run_at <= now() limit 1 for update skip locked)
		returning id, deposit_id, attempt`).Scan(&job, &id, &attempt)
	if err != nil {
		return err
	}
	if err := pool.QueryRow(ctx, "select account_id, amount from deposits where id = $1", id).Scan(&account, &amount); err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		fence, err := tx.Exec(ctx, "update jobs set status = 'done' where id = $1 and attempt = $2", job, attempt)
		if err != nil {
			return err
		}
		if fence.RowsAffected() == 0 {
			return nil
		}
		if _, err := tx.Exec(ctx, "update accounts set balance = balance + $2 where id = $1", account, amount); err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, "insert into entries (account_id, amount) values ($1, $2)", account, amount); err != nil {
			return err
		}
		return nil
	})
}
