/**
 * Defect: a key is known only while its job is in the queue. A retry after the end of the job starts a second one.
 *
 * In the wild: the key as the unique id of a job, in a queue that removes what is done.
 *
 * Why it looks right: duplicates that come at once, or soon after the response, all get the same job.
 */
import { executeDueJobs } from "../../stores/job-queue/jobs.ts";
import { serve } from "../../stores/job-queue/serve.ts";

await serve(async (pool) => {
  await executeDueJobs(pool);
  await pool.query("update jobs set key = null where state <> 'queued' and key is not null");
});
