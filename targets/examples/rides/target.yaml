# yaml-language-server: $schema=../../../harness/target.schema.json
name: rides
start:
  command: exec node server.mjs
  env: { PORT: "${port}", DATABASE_URL: "${postgres}" }
  ready: GET /health
  sandbox: true
journeys:
  smoke: { command: node smoke.mjs, retentionMs: 24h } # clients may retry for a day
tables: { undecided: inconclusive }
