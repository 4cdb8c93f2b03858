// Vendure's core without plugins. Everything else keeps its default, such as the cache of sessions in memory.
import vendure from "@vendure/core";

export const config = {
  apiOptions: { hostname: "127.0.0.1", port: Number(process.env.PORT) },
  authOptions: { tokenMethod: "bearer", superadminCredentials: { identifier: "admin", password: "only-for-tests" } },
  dbConnectionOptions: { type: "postgres", url: process.env.DATABASE_URL },
  paymentOptions: { paymentMethodHandlers: [vendure.dummyPaymentHandler] },
};
