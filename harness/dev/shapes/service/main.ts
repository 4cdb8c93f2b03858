/** A generated service. The argument is `migrate`, `serve`, or `settle`, and `../target-file.ts` sets the environment. */
import { join } from "node:path";
import { hashOf } from "../../../core/random.ts";
import { type Axes, parseAxes } from "../axes.ts";
import { addNote, type Note } from "../tally.ts";
import { blueprintOf } from "./blueprint.ts";
import { databaseOf } from "./database.ts";
import { namerOf } from "./names.ts";
import { serve } from "./server.ts";
import { settle } from "./settle.ts";

/** A run starts many processes, so each loads only the library of its store. */
const DRIVERS = {
  postgres: () => import("./drivers/postgres.ts"),
  mysql: () => import("./drivers/mysql.ts"),
  sqlite: () => import("./drivers/sqlite.ts"),
};

const { AXES = "", DATABASE = "", ENVIRONMENT = "", TALLY = "", PORT } = process.env;
const axes = parseAxes(AXES) as Axes;
const tallyFile = join(TALLY, `${hashOf(ENVIRONMENT)}.ndjson`);
const note = (note: Note): void => addNote(tallyFile, note);
const driver = (await DRIVERS[axes.STORE]()).open(DATABASE);
const service = { ...blueprintOf(axes), ...databaseOf(driver, namerOf(axes.NAMES), note), note };

if (process.argv[2] === "migrate") {
  for (const sql of [...driver.tallySchema, ...service.parts.flatMap(({ schema = [] }) => schema)])
    await service.query(sql);
  process.exit(0);
}
if (process.argv[2] === "settle") await settle(tallyFile, driver, service.query);
serve(service, Number(PORT));
