// Correct with the settings of target.yaml: a claim has a lease of 30 s in the code, and only its retention in the row.
import { serve } from "./service.mjs";

const { STORE, EXPIRES_MS, LEASE_MS, WAIT_STATUS = 409 } = process.env;
await serve({
  store: STORE,
  expiresMs: Number(EXPIRES_MS) || null,
  leaseMs: Number(LEASE_MS) || null,
  waitStatus: Number(WAIT_STATUS),
});
