# yaml-language-server: $schema=../../../harness/target.schema.json
# Copy this folder, and replace the command and the request.
name: orders-spring-boot
start:
  install: mvn -q -B package
  command: exec java -XX:TieredStopAtLevel=1 -jar target/orders.jar
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  readyMs: 60000
  sandbox: true
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, currency: usd, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999, /currency: eur } # another valid value for each field that a retry must not change
    invalid: { amount: -1 }
contract:
  extends: strict
  scope: { query: undocumented }
  replay: { headers: [content-type] }
  inFlight: { answers: [] } # a duplicate waits for the first response
  mismatchInFlight: [{ status: 422 }]
  stored: { validation: [released], declined: undocumented } # an invalid request leaves the key free
  leaseMs: 1000 # idle_in_transaction_session_timeout
tables: { undecided: inconclusive } # a run that cannot tell an effect from a log does not pass
