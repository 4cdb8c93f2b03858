/**
 * The entry point of a generated service. The argument is `migrate`, `serve`, `work`, or `settle`. `../target-file.ts`
 * sets its environment variables.
 */
import { join } from "node:path";
import { hashOf } from "../../../core/random.ts";
import { type Axes, parseAxes } from "../axes.ts";
import { addNote, followNotes, type Note } from "../tally.ts";
import { openOutside } from "./outside.ts";
import { serve, work } from "./server.ts";
import { serviceOf } from "./service.ts";

/** Load only the driver that is needed, because a run starts many of these processes. */
const DRIVERS = {
  postgres: () => import("./drivers/postgres.ts"),
  mysql: () => import("./drivers/mysql.ts"),
  sqlite: () => import("./drivers/sqlite.ts"),
};
/**
 * How often to look up unknown transaction outcomes. It is shorter than the time from a run's last fault to its end.
 */
const SETTLE_MS = 400;

const { AXES = "", DATABASE = "", ENVIRONMENT = "", TALLY = "", PORT } = process.env;
const axes = parseAxes(AXES) as Axes;
const tallyFile = join(TALLY, `${hashOf(ENVIRONMENT)}.ndjson`);
const driver = (await DRIVERS[axes.STORE]()).open(DATABASE);
const outside = ["migrate", "serve"].includes(process.argv[2] ?? "") ? await openOutside(process.env) : {};
const service = serviceOf(axes, driver, (note) => TALLY && addNote(tallyFile, note), outside);

if (process.argv[2] === "migrate") {
  await service.migrate();
  await driver[Symbol.asyncDispose]();
  // Exit explicitly, because the open connections to the other stores would keep the process alive.
  process.exit();
} else if (process.argv[2] === "settle") {
  let open: readonly Note[] = [];
  for await (const added of followNotes(tallyFile, SETTLE_MS)) open = await service.settle([...open, ...added]);
} else if (process.argv[2] === "work") work(service);
else serve(service, Number(PORT));
