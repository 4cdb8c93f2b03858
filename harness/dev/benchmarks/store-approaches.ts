/** The idempotency designs that `npm run bench:stores` compares, and the situations that it tests. */
import type { Situation } from "../../model/target/harm.ts";

export interface Approach {
  /** The `name` in the target file of this approach. */
  readonly name: string;
  /** The target's folder, relative to the root of the project. */
  readonly path: string;
  readonly how: string;
  readonly promise: string;
  readonly fits: string;
  /** Where this approach stores its idempotency keys. */
  readonly keptIn: string;
  /** Set if PostgreSQL is the only store. A separate scenario then crashes the database. */
  readonly isInPostgres?: true;
}

const EVERYTHING = "once under every fault tested";

export const APPROACHES: readonly Approach[] = [
  {
    name: "reference",
    path: "targets/reference",
    how: "a table of keys in PostgreSQL, completed in the transaction of the effect",
    promise: EVERYTHING,
    fits: "the effect is in PostgreSQL",
    keptIn: "disk",
    isInPostgres: true,
  },
  {
    name: "mysql",
    path: "targets/stores/mysql",
    how: "the same in MySQL or MariaDB",
    promise: EVERYTHING,
    fits: "the effect is in MySQL",
    keptIn: "disk",
  },
  {
    name: "redis-before-postgres",
    path: "targets/stores/redis-before-postgres",
    how: "the table of keys decides, and Redis has copies of the responses",
    promise: EVERYTHING,
    fits: "replays are so frequent that they slow PostgreSQL down",
    keptIn: "disk, and a copy of each response in the memory of Redis",
  },
  {
    name: "redis-expiry",
    path: "targets/stores/redis-expiry",
    how: "`SET NX PX` claims a key in Redis, and the effect is in PostgreSQL",
    promise: "once while nothing fails",
    fits: "a second effect now and then does no harm, such as a second e-mail",
    keptIn: "memory of Redis",
  },
  {
    name: "sharded",
    path: "targets/stores/sharded",
    how: "two databases; all requests for a key go to one of them",
    promise: "once under every fault tested; the keys of a database that is down wait for it",
    fits: "one database is not enough, or regions need their own",
    keptIn: "disk, spread over the databases",
    isInPostgres: true,
  },
  {
    name: "put-to-client-id",
    path: "targets/stores/put-to-client-id",
    how: "no keys: `PUT` to an id that the client makes, and a primary key",
    promise: "one effect for each id",
    fits: "the client can name what it creates, and nothing else happens",
    keptIn: "nothing beside the order itself",
    isInPostgres: true,
  },
];

export interface Observed {
  readonly title: string;
  readonly when: Situation;
  /** Any of these scenarios tests the situation. A target runs the scenarios that apply to it. */
  readonly scenarios: readonly string[];
}

export const DATABASE_CRASH = "database-crash";

export const OBSERVED: readonly Observed[] = [
  { title: "duplicates at once", when: "concurrent", scenarios: ["duplicates-at-once"] },
  { title: "a process dies after the effect", when: "after-crash", scenarios: ["fault-after-commit"] },
  { title: "the store removes keys early", when: "after-eviction", scenarios: ["store-evicts"] },
  { title: "the store restarts", when: "after-restart", scenarios: ["store-restarts", DATABASE_CRASH] },
  { title: "the store fails over", when: "after-failover", scenarios: ["store-fails-over"] },
];
