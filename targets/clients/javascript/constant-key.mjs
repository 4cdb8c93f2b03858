/** Uses the key from an example for every order. */
import { pay } from "./pay.mjs";

await pay({ newKey: () => "8e03978e-40d5-43e8-bc93-6894a57f9324" });
