/**
 * The reaper starts this process at the end of a run to drop the run's database. If it fails, its last output line
 * gives the reason.
 */
import { messageOf } from "../../../core/fail.ts";
import { SERVER_VARIABLE } from "./existing-server.ts";
import { MysqlSession } from "./session.ts";

const [, , name = ""] = process.argv;
try {
  await using session = await MysqlSession.open(process.env[SERVER_VARIABLE] ?? "");
  await session.query(`drop database if exists ${name}`);
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}
