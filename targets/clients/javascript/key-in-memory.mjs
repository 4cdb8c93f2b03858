/** Keeps its key only in memory, as a library with automatic keys does. */
import { pay } from "./pay.mjs";

await pay({ remembered: (newKey) => newKey() });
