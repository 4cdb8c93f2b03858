// A job that runs again starts with its first mail.
import { start } from "../../examples/jobs/bullmq/service.mjs";

await start("worker", { isSent: () => false });
