// An error of the second database is only logged, so the client gets a success and never retries.
import { start } from "../../stores/two-databases/payments.mjs";

await start((book) => book().catch((error) => console.error(error.message)));
