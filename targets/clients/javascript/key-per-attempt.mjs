/** Makes its key in a hook that runs again for each retry. */
import { correct, pay } from "./pay.mjs";

await pay({ headers: () => correct.headers(correct.newKey()) });
