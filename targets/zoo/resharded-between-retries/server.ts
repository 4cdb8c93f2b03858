/**
 * Defect: the new version has another number of databases, and routes keys by it. A key whose first request came before
 * the deployment may lead to another database afterwards, which does not have its record.
 *
 * In the wild: `hash(key) % shards`, when a database is added or removed while clients still retry.
 *
 * Why it looks right: both versions are right, each by itself. The defect needs a retry across the deployment.
 */
import { serveSharded } from "../../stores/sharded/serve-sharded.ts";
import { byKey } from "../../stores/sharded/steps.ts";

const count = Number(process.env["SHARDS"] ?? 2);
await serveSharded((shards) => byKey(shards.slice(0, count)));
