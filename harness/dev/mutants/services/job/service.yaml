# A job with a lease in a table, in Go.
copy: { go.mod: targets/examples/go/go.mod, go.sum: targets/examples/go/go.sum }
mutate: [main.go]
build: go build -ldflags=-w -o service .
start: exec ./service
effects: [select balance from accounts, select amount from entries, select amount from deposits]
variations:
  key-in-body:
    main.go:
      "type deposit struct {": "type deposit struct {\nKey string `json:\"request_id\"`"
      'r.Header.Get("Idempotency-Key")': asked.Key
    client.mjs: { 'headers["idempotency-key"]': body.request_id }
styles:
  states: [queued, done]
  secondCustomer: { "account: 1": "account: 2" }
harmless:
  swap-47f7: After an error the row count is 0, so the worker stops, and the job runs again after its lease.
  condition-2db9: A second worker may take a leased job, but that raises its attempt, so the first one books nothing.
  swallow-acd8: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-9888: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-a692: The worker then looks for deposit 0, finds none, and stops.
  swallow-0928: The aborted transaction commits nothing, and the job runs again after its lease.
  swallow-2434: The aborted transaction commits nothing, and the job runs again after its lease.
  swap-1708: Both steps are in one transaction, and neither depends on the other.
missed:
  lock-310d: The harm needs a lease that expires while its owner has locked the row, and a locked row cannot be made older.
