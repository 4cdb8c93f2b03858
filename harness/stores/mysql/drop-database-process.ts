/** The reaper starts this process at the end of a run. Its last line is the reason when it fails. */
import { messageOf } from "../../core/fail.ts";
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
