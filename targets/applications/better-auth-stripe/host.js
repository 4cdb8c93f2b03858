/** Better Auth is a library: this is the smallest server around it and its plugin for Stripe. `migrate` makes the tables. */
import { createServer } from "node:http";
import { stripe } from "@better-auth/stripe";
import { betterAuth } from "better-auth";
import { getMigrations } from "better-auth/db/migration";
import { toNodeHandler } from "better-auth/node";
import pg from "pg";
import Stripe from "stripe";

const { DATABASE_URL, STRIPE_API_BASE, PORT } = process.env;
const { hostname: host, port } = new URL(STRIPE_API_BASE);
const database = new pg.Pool({ connectionString: DATABASE_URL }).on("error", console.error);
const billing = stripe({
  stripeClient: new Stripe("sk_test_shop", { host, port, protocol: "http", telemetry: false }),
  stripeWebhookSecret: "whsec_test_secret",
  createCustomerOnSignUp: true,
  subscription: { enabled: true, plans: [{ name: "monthly", priceId: "price_monthly" }] },
});
const options = {
  database,
  baseURL: "http://shop.invalid",
  secret: "only-for-tests-0123456789-abcdefghij",
  telemetry: { enabled: false },
  emailAndPassword: { enabled: true },
  plugins: [billing],
};

if (process.argv[2] === "migrate") {
  const { runMigrations } = await getMigrations(options);
  await runMigrations();
  await database.end();
} else createServer(toNodeHandler(betterAuth(options))).listen(PORT, "127.0.0.1");
