// Orders with idempotency keys, in Go. The key, the order, and the response are written in one transaction.
package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"regexp"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const tables = `
select pg_advisory_xact_lock(1);
create table if not exists orders (
  id bigint generated always as identity primary key, caller text not null, reference text not null,
  amount bigint not null, currency text not null);
create table if not exists idempotency_keys (
  caller text, key text, fingerprint text not null, answer text,
  expires_at timestamptz not null default now() + interval '24 hours', primary key (caller, key))`

var (
	callers      = map[string]string{"Bearer alice-token": "alice", "Bearer bob-token": "bob"}
	keyForm      = regexp.MustCompile(`^[!-~]{1,255}$`)
	currencyForm = regexp.MustCompile(`^[a-z]{3}$`)
	errMismatch  = errors.New("the key belongs to another request")
)

type order struct {
	ID        int64  `json:"id,omitempty"`
	Amount    int64  `json:"amount"`
	Currency  string `json:"currency"`
	Reference string `json:"reference"`
}

func main() {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	config.MaxConns = 20
	// If this process is paused, the database ends its transaction, and a retry can continue.
	config.ConnConfig.RuntimeParams["idle_in_transaction_session_timeout"] = "1000"
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	if err != nil {
		log.Fatal(err)
	}
	// Replicas start at the same time, and only one of them may create the tables.
	if _, err := pool.Exec(context.Background(), tables, pgx.QueryExecModeSimpleProtocol); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("GET /health", func(w http.ResponseWriter, _ *http.Request) { answer(w, 200, []byte(`{"ok":true}`)) })
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) { create(pool, w, r) })
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func create(pool *pgxpool.Pool, w http.ResponseWriter, r *http.Request) {
	caller, isKnown := callers[r.Header.Get("Authorization")]
	if !isKnown {
		refuse(w, 401, "unknown caller")
		return
	}
	key := r.Header.Get("Idempotency-Key")
	if !keyForm.MatchString(key) {
		refuse(w, 400, "expected an Idempotency-Key")
		return
	}
	var asked order
	if err := json.NewDecoder(r.Body).Decode(&asked); err != nil || asked.Amount <= 0 || !currencyForm.MatchString(asked.Currency) {
		refuse(w, 400, "expected amount, currency, and reference")
		return
	}
	asked.ID = 0
	// A client that disconnects does not stop the work.
	stored, isReplay, err := place(context.WithoutCancel(r.Context()), pool, caller, key, asked)
	switch {
	case errors.Is(err, errMismatch):
		refuse(w, 422, err.Error())
	case err != nil:
		log.Print(err)
		refuse(w, 500, "something failed, please try again")
	default:
		if isReplay {
			w.Header().Set("Idempotency-Replayed", "true")
		}
		answer(w, 201, stored)
	}
}

// place creates the order once, and returns the stored response to each later request with the key.
func place(ctx context.Context, pool *pgxpool.Pool, caller, key string, asked order) (stored []byte, isReplay bool, err error) {
	request, err := json.Marshal(asked)
	if err != nil {
		return nil, false, err
	}
	sum := sha256.Sum256(request)
	fingerprint := hex.EncodeToString(sum[:])
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "delete from idempotency_keys where caller = $1 and key = $2 and expires_at < now()", caller, key); err != nil {
			return err
		}
		// A duplicate waits here until the first request has committed or failed.
		claim, err := tx.Exec(ctx, "insert into idempotency_keys (caller, key, fingerprint) values ($1, $2, $3) on conflict do nothing", caller, key, fingerprint)
		if err != nil {
			return err
		}
		if claim.RowsAffected() == 0 {
			var known string
			isReplay = true
			err := tx.QueryRow(ctx, "select fingerprint, answer from idempotency_keys where caller = $1 and key = $2", caller, key).Scan(&known, &stored)
			if err == nil && known != fingerprint {
				return errMismatch
			}
			return err
		}
		err = tx.QueryRow(ctx, "insert into orders (caller, reference, amount, currency) values ($1, $2, $3, $4) returning id",
			caller, asked.Reference, asked.Amount, asked.Currency).Scan(&asked.ID)
		if err != nil {
			return err
		}
		if stored, err = json.Marshal(asked); err != nil {
			return err
		}
		_, err = tx.Exec(ctx, "update idempotency_keys set answer = $3 where caller = $1 and key = $2", caller, key, string(stored))
		return err
	})
	return stored, isReplay, err
}

func refuse(w http.ResponseWriter, status int, reason string) {
	body, _ := json.Marshal(map[string]string{"error": reason})
	answer(w, status, body)
}

func answer(w http.ResponseWriter, status int, body []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(body)
}
