/** Starts the target as a process. */
import { serveMysql } from "./serve-mysql.ts";

await serveMysql();
