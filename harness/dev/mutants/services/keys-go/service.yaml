# A table of keys in one transaction, in Go.
copy: { main.go: targets/examples/go/main.go, go.mod: targets/examples/go/go.mod, go.sum: targets/examples/go/go.sum }
mutate: [main.go]
build: go build -ldflags=-w -o service .
start: exec ./service
effects: [select count(*) from orders, select sum(amount) from orders]
harmless:
  swap-d857: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swap-6515: A key that comes again after its 24 hours gets 500 in place of a second order. Nothing is booked or lost.
  swallow-6fe5: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  condition-b1cd: It deletes more keys, but only expired ones.
  condition-d73a: It deletes more keys, but only expired ones.
  swallow-fbba: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
  swallow-3168: The error aborts the transaction, so its next statement fails, and the retry does all of the work.
missed:
  key-858d: A valid request keeps getting 500 if another user or route has its key. A run takes a 5xx there for an unknown result.
  transaction-de76: It needs a second connection, so enough requests at once deadlock the pool. A journey sends at most three.
  transaction-ca93: It needs a second connection, so enough requests at once deadlock the pool. A journey sends at most three.
