/** Finds the services of a stack that look like stores, but of a kind that Idemproof cannot read. */
import type { Plan } from "./plan.ts";

const IMAGE =
  /(^|\/)(mongo(db)?(-community-server)?|mssql\/server|azure-sql-edge|oracle-(xe|free)|cockroach|cassandra|scylla|couch(db|base)|dynamodb-local|clickhouse(-server)?|(elastic|open)search|neo4j|minio|(cp-)?kafka|redpanda|nats|localstack|memcached)([:@]|$)/;

/** Returns the names of those services. */
export function unknownStoresIn({ project, stores }: Plan): readonly string[] {
  return Object.entries(project.services).flatMap(([name, { image = "" }]) =>
    IMAGE.test(image) && !stores.some(({ service }) => service === name) ? name : [],
  );
}
