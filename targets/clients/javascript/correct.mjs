/** Changes no habit. */
import { pay } from "./pay.mjs";

await pay();
