/** Operations that finish later. The key stays with its job, also after the job has ended. */
import { executeDueJobs } from "./jobs.ts";
import { serve } from "./serve.ts";

await serve(executeDueJobs);
