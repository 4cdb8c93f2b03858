// The consumer trusts that Kafka delivers each event once.
import { start } from "../../examples/jobs/kafka/service.mjs";

await start("consumer", { isNew: () => true });
