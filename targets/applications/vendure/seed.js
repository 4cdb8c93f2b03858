// The tables, one way to ship and to pay, three mugs, and a coupon.
import vendure from "@vendure/core";
import { config } from "./config.js";

const app = await vendure.bootstrap({
  ...config,
  apiOptions: { ...config.apiOptions, port: 0 },
  dbConnectionOptions: { ...config.dbConnectionOptions, synchronize: true },
});
const operation = (code, name, value) => ({ code, arguments: [{ name, value }] });

await app.get(vendure.Populator).populateInitialData({
  defaultLanguage: "en",
  defaultZone: "Europe",
  countries: [{ code: "GB", name: "United Kingdom", zone: "Europe" }],
  taxRates: [{ name: "No tax", percentage: 0 }],
  shippingMethods: [{ name: "Post", price: 500 }],
  paymentMethods: [
    { name: "Standard Payment", handler: operation("dummy-payment-handler", "automaticSettle", "true") },
  ],
  collections: [],
});

const context = await app.get(vendure.RequestContextService).create({ apiType: "admin" });
const translations = [{ languageCode: "en", name: "Mug", slug: "mug", description: "" }];
const mug = await app.get(vendure.ProductService).create(context, { translations });
await app
  .get(vendure.ProductVariantService)
  .create(context, [{ productId: mug.id, sku: "mug", price: 2000, stockOnHand: 3, translations }]);
await app.get(vendure.PromotionService).createPromotion(context, {
  enabled: true,
  couponCode: "WELCOME",
  conditions: [],
  actions: [operation("order_percentage_discount", "discount", "10")],
  translations: [{ languageCode: "en", name: "Welcome" }],
});
// Closing the application would pull the database from under its listeners of these changes.
process.exit(0);
