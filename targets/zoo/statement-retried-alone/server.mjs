// After a deadlock only the failed statement runs again. MySQL has rolled back the statements before it.
import { retried, start } from "../../stores/deadlock-retry/payments.mjs";

await start({ statement: retried });
