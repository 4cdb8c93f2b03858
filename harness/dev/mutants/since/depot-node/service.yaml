# A Node.js service for changes that the coverage of a clean play does not show.
copy:
  schema.sql: harness/dev/mutants/since/schema.sql
  smoke.mjs: harness/dev/mutants/since/smoke.mjs
mutate: [server.mjs]
start: exec node server.mjs
env: { BANK_URL: "${dependency.bank}" }
defects:
  schema-index:
    does: makes a unique index a plain one
    file: schema.sql
    edits: { "unique index": "index" }
  schema-drop:
    does: drops a unique index, in a new statement that names no table
    file: schema.sql
    edits: { "insert into wallets": "drop index once_each;\ninsert into wallets" }
  schema-view:
    does: removes the condition of a view that only a stored function uses
    file: schema.sql
    edits: { " where status = 'packed'": "" }
  schema-function:
    does: ignores the row count in a stored function
    file: schema.sql
    edits: { "return found": "return true" }
  constant-lock:
    does: empties the constant that locks an order
    file: settings.mjs
    edits: { "for update": "" }
  constant-states:
    does: adds a state to those that can be cancelled
    file: settings.mjs
    edits: { '"open"': '"open", "cancelled"' }
  constant-header:
    does: sends the provider key in another header
    file: settings.mjs
    edits: { "idempotency-key": "x-reference" }
  error-undo:
    does: commits after a refusal
    edits: { "rollback": "commit" }
  error-status:
    does: responds to an error with a success
    edits: { "?? 500": "?? 200" }
  error-refusal:
    does: only logs a refusal
    edits: { "throw Object.assign": "console.error" }
  error-retry:
    does: repeats a failed call with another key
    edits: { '("invoice", id)': '("retry", id)' }
  error-recovery:
    does: recovers a payout with another key
    edits: { '("payout", stuck)': '("late", stuck)' }
  error-shared:
    does: changes a function that one route runs cleanly, and another one only after an error
    edits: { "{kind}-": "{kind}:" }
  wrapper:
    does: registers a route without its transaction
    edits: { "atomic(cancel)": "cancel" }
