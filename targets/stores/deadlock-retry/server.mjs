// A deadlock rolls the whole transaction back, so the whole transaction runs again.
import { retried, start } from "./payments.mjs";

await start({ transaction: retried });
