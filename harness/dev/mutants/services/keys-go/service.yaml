# A table of keys in one transaction, in Go.
copy: { main.go: targets/examples/go/main.go, go.mod: targets/examples/go/go.mod, go.sum: targets/examples/go/go.sum }
mutate: [main.go]
build: go build -ldflags=-w -o service .
start: exec ./service
effects: [select count(*) from orders, select sum(amount) from orders]
harmless:
  swap-d857: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swap-6515: A key that comes again after its 24 hours gets 500 in place of a second order. Nothing is booked or lost.
  key-858d: A second user with the same key gets an error. Nothing is booked, lost, or shown to the wrong user.
  transaction-de76: It reads only what is committed. It needs a second connection, which matters only if the pool is full.
  swallow-6fe5: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  transaction-ca93: The key has expired, so its deletion may commit alone. It needs a second connection, which matters only if the pool is full.
  condition-b1cd: It deletes more keys, but only expired ones.
  condition-d73a: It deletes more keys, but only expired ones.
  swallow-fbba: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-3168: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
missed:
  swap-54bc: A retry gets 201 with an empty body. Without a contract, a replay may be shorter than the first response.
  transaction-8a8d: A retry gets 201 with an empty body. Without a contract, a replay may be shorter than the first response.
