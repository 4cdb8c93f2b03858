import { expect, test } from "vitest";
import { portsUsedBetween } from "./unmocked-calls.ts";

test.for<[string, (number | undefined)[], number | undefined, boolean]>([
  ["an open connection with more data is used", [3], 4, true],
  ["an idle one is not", [3], 3, false],
  ["nor is one that only closes", [3], undefined, false],
  ["nor is one that had closed before", [undefined], undefined, false],
  ["a new one that has closed again is used", [], undefined, true],
])("%s", ([, before, after, isUsed]) => {
  const socketWith = (received: number | undefined) => ({ id: 1n, inode: "1", port: 80, remotePort: 5000, received });
  expect(portsUsedBetween(before.map(socketWith), [socketWith(after)])).toEqual(isUsed ? [80, 5000] : []);
});
