import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { isInstalled } from "../../init/project/stacks/stack.ts";
import { listenersByLsof, listeningPorts } from "./listening-ports.ts";

test("the port of a child of the process is found, and no port of another process", async () => {
  await using other = createServer();
  await once(other.listen(0, "127.0.0.1"), "listening");
  const server = `net.createServer().listen(0, "127.0.0.1", function () { console.log(this.address().port) })`;
  const { pid = 0, stdout } = spawn("sh", ["-c", `"$0" -e '${server}'; true`, process.execPath], { detached: true });
  onTestFinished(() => void process.kill(-pid));
  const own = [{ host: "127.0.0.1", port: Number(String(await once(stdout, "data"))) }];
  expect(await listeningPorts(pid)).toEqual(own);
  expect(await listenersByLsof(pid)).toEqual(isInstalled("lsof") ? own : []);
});
