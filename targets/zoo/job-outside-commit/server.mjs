// The job commits on a connection of its own, so a worker can take it before its order exists.
import { start } from "../../examples/jobs/pg-boss/service.mjs";

await start("api", { enqueue: (boss, job) => boss.send("charge", job) });
