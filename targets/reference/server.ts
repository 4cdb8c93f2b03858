/** Starts the reference as a process. */
import { serve } from "./serve.ts";

await serve();
