/**
 * A studio that sells lessons. Its test, studio-test.ts, uses the routes that `ROUTES` names. The routes in
 * studio-defects.ts have one defect each. The routes in studio-records.ts are correct, but also write logs and caches.
 */
import { DEFECT_SCHEMA, defectiveRoutes } from "./studio-defects.ts";
import { query, serve } from "./studio-kit.ts";
import { RECORD_SCHEMA, recordRoutes, sendReminders } from "./studio-records.ts";

const { ROUTES = "", COUNTS_CALLS } = process.env;

await query(`select pg_advisory_xact_lock(1); ${DEFECT_SCHEMA}; ${RECORD_SCHEMA}`);
if (ROUTES.includes("bookings")) setInterval(() => sendReminders().catch(console.error), 100);
serve({ ...defectiveRoutes, ...recordRoutes }, async () => COUNTS_CALLS && query("insert into @@trail default values"));
