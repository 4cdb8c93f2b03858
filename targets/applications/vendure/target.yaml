name: vendure
versions: { vendure: "3.7.3" }
start:
  install: cmp -s package-lock.json node_modules/installed || (npm ci --ignore-scripts && cp package-lock.json node_modules/installed)
  migrate: { command: node seed.js, inputs: [package-lock.json, config.js, seed.js] }
  prepareMs: 1800000
  command: exec node server.js
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", VENDURE_DISABLE_TELEMETRY: true }
  ready: GET /health
  readyMs: 180000
journeys:
  smoke: { command: node smoke.js }
