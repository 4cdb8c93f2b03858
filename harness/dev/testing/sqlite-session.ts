/** Connects to a SQLite file from a child process. In this process, each read of the file would release the locks. */
import { spawn } from "node:child_process";
import { once } from "node:events";

const PROGRAM = `const database = new (require("libsql"))(process.argv[1]);
  process.on("message", ([statements, ...queries]) => {
    try {
      database.exec(statements);
      process.send(queries.map((sql) => database.prepare(sql).raw().all()));
    } catch (error) {
      process.send(error.message);
    }
  });`;

export function sqliteSession(path: string) {
  const child = spawn(process.execPath, ["-e", PROGRAM, path], {
    cwd: import.meta.dirname,
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  return {
    /** Executes `statements`, and then resolves to the result rows of each of the `queries`. */
    async run(statements: string, ...queries: readonly string[]): Promise<unknown> {
      child.send([statements, ...queries]);
      const [result] = await once(child, "message");
      if (typeof result === "string") throw new Error(result);
      return result;
    },
    async [Symbol.asyncDispose]() {
      if (child.kill()) await once(child, "exit");
    },
  };
}
