/**
 * Defect: each region decides about keys in its own database. A retry that arrives in the other region finds nothing there,
 * and executes again.
 *
 * In the wild: a service is deployed to a second region, with a database of its own, behind an address that sends clients
 * to the nearest region.
 *
 * Why it looks right: a client nearly always reaches the same region, and within a region every promise is kept. There
 * are two effects only when the address leads to the other region, as it does after an outage.
 */
import { serveSharded } from "../../stores/sharded/serve-sharded.ts";
import { at } from "../../stores/sharded/steps.ts";

const region = Number(process.env["REPLICA"]) % 2;
await serveSharded((shards) => () => at(shards, region));
