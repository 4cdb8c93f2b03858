name: better-auth-stripe
versions: { "@better-auth/stripe": "1.7.6" }
start:
  install: cmp -s package-lock.json node_modules/installed || (npm ci --ignore-scripts && cp package-lock.json node_modules/installed)
  migrate: { command: node host.js migrate, inputs: [package-lock.json, host.js] }
  prepareMs: 1800000
  command: exec node host.js
  env:
    DATABASE_URL: "${postgres}"
    STRIPE_API_BASE: "${dependency.stripe}"
    PORT: "${port}"
    BETTER_AUTH_TELEMETRY: "0"
  ready: GET /api/auth/ok
  readyMs: 60000
dependencies:
  stripe: { preset: stripe, webhook: { route: POST /api/auth/stripe/webhook, secret: whsec_test_secret } }
callers:
  browser: { headers: { origin: "http://shop.invalid" } }
operations:
  upgrade:
    setup: # a user has one subscription, so each operation signs up
      cookie:
        request:
          path: /api/auth/sign-up/email
          body: { name: Ada, email: "${operation}@example.com", password: only-for-tests }
        header: set-cookie
    request:
      method: POST
      path: /api/auth/subscription/upgrade
      headers: { cookie: "${cookie}" }
      body: { plan: monthly, metadata: { note: "${operation}" } }
contract: neutral
