// A request succeeds only with its booking. If that fails, the client's retry makes it.
import { start } from "./payments.mjs";

await start((book) => book());
