/** V8 lets a heap grow to several times its live size. A soak would need more memory than a short load for that alone. */
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

setFlagsFromString("--expose-gc");

/** Collects the garbage of the calling thread only, so the generator does not pause. */
export const collectGarbage = runInNewContext("gc") as () => void;
