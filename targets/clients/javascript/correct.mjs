/** The correct client: it replaces nothing in pay.mjs. */
import { pay } from "./pay.mjs";

await pay();
