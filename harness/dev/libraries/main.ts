/**
 * `npm run libraries` tests every library in targets/third-party, and writes the table and its evidence to
 * reports/matrix. It keeps the finished runs in reports/latest/libraries: delete a library's folder there to test it again.
 */
import { spawnSync } from "node:child_process";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { exitCodes } from "../../core/exit.ts";
import { MAIN, PROJECT } from "../testing/command.ts";
import { evidencePage, evidencePath } from "./evidence-page.ts";
import { libraries } from "./library.ts";
import { type Row, rowOf } from "./row.ts";
import { tablePage } from "./table-page.ts";

const RUNS = join(PROJECT, "reports", "latest", "libraries");
const PUBLISHED = join(PROJECT, "reports", "matrix");

const all = await libraries();
const matrix = ["matrix", ...all.map(({ id }) => id), "--seed", "1", "--resume", "--report-dir", RUNS];
const { status } = spawnSync(process.execPath, [MAIN, ...matrix], { stdio: ["ignore", "ignore", "inherit"] });
if (status === null || status === exitCodes.interrupted) process.exit(exitCodes.interrupted);

const rows: Row[] = [];
for (const library of all) rows.push(await rowOf(library, join(RUNS, library.id)));

await rm(join(PUBLISHED, "evidence"), { recursive: true, force: true });
await mkdir(join(PUBLISHED, "evidence"));
for (const row of rows) await writeFile(join(PUBLISHED, evidencePath(row.library)), evidencePage(row));
await writeFile(join(PUBLISHED, "libraries.md"), tablePage(rows));
process.stdout.write("wrote reports/matrix/libraries.md, and its evidence\n");
