import { expect, test } from "vitest";
import { allowedBy } from "../../model/target/target-sandbox.ts";
import { policyOf } from "./policy.ts";
import { listenersIn, profileOf } from "./seatbelt.ts";

test.each([
  ["9080", { host: "localhost", port: 9080 }],
  [":9080", { host: "localhost", port: 9080 }],
  [" API.example.com:443 ", { host: "api.example.com", port: 443 }],
  ["*:443", { host: "*", port: 443 }],
  ["[::1]:80", { host: "::1", port: 80 }],
  ["https://api.example.com/v1", { host: "api.example.com", port: 443 }],
  ["postgres://me:secret@db/shop", { host: "db", port: 5432 }],
  ["unix:///var/run/docker.sock", { path: "/var/run/docker.sock" }],
  ["./test.db", { path: "./test.db" }],
])("an entry %s of allow is understood", (entry, allowed) => {
  expect(allowedBy(entry)).toMatchObject(allowed);
});

test.each(["api.example.com", "localhost:70000", "kafka://broker", "", "localhost:9080/v1"])(
  "an entry %j of allow is a mistake",
  (entry) => expect(allowedBy(entry)).toBeNull(),
);

test("a process may use the servers and ports of its names, and no other value", () => {
  const names = {
    postgres: "postgres://me@127.0.0.1:10001/run",
    "postgres.eu": "postgres:///run?host=/no-such-folder",
    "port.admin": "10002",
    "postgres.password": "5432",
    replica: "1",
  };
  const { addresses, paths } = policyOf(names, ["data/test.db"], "/no-such-project");
  expect(addresses).toEqual([
    { host: "127.0.0.1", port: 10001 },
    { host: "localhost", port: 10002 },
  ]);
  expect(paths.slice(0, 2)).toEqual(["/no-such-folder", "/no-such-project/data/test.db"]);
});

const NETSTAT = `Active Internet connections (including servers)
Proto Recv-Q Send-Q  Local Address          Foreign Address        (state)
tcp4       0      0  127.0.0.1.5432         127.0.0.1.50211        ESTABLISHED
tcp4       0      0  127.0.0.1.10001        *.*                    LISTEN
tcp6       0      0  ::1.5432               *.*                    LISTEN
tcp46      0      0  *.9080                 *.*                    LISTEN
udp4       0      0  *.5353                 *.*
Active LOCAL (UNIX) domain sockets
Address          Type   Recv-Q Send-Q            Inode             Conn             Refs          Nextref Addr
5c1e0f6a7d2b3c41 stream      0      0                0 5c1e0f6a7d2b3d09                0                0
5c1e0f6a7d2b3e99 stream      0      0 5c1e0f6a80a1b2c3                0                0                0 /private/tmp/.s.PGSQL.5432
5c1e0f6a7d2b3f61 stream      0      0 5c1e0f6a80a1b3d4                0                0                0 /allowed/mock.sock
`;

test("the profile of macOS denies other hosts and what existed, and then allows the servers of the run", () => {
  const policy = policyOf({ postgres: "postgres://127.0.0.1:10001/run" }, ["api.example.com:443", "/allowed"], "/");
  const files = ['/shop "a"\\/dev.db', "/allowed/test.db"];
  expect(profileOf(policy, { ...listenersIn(NETSTAT), files }).split("\n")).toEqual([
    "(version 1)",
    "(allow default)",
    '(deny network-outbound (remote tcp "*:*"))',
    '(allow network-outbound (remote tcp "localhost:*"))',
    '(deny network-outbound (remote tcp "localhost:10001"))',
    '(deny network-outbound (remote tcp "localhost:5432"))',
    '(deny network-outbound (remote tcp "localhost:9080"))',
    '(allow network-outbound (remote tcp "localhost:10001"))',
    '(allow network-outbound (remote tcp "*:443"))',
    '(deny network-outbound (remote unix-socket (path-literal "/private/tmp/.s.PGSQL.5432")))',
    ...["", "-wal", "-shm", "-journal"].map((end) => `(deny file-write* (literal "/shop \\"a\\"\\\\/dev.db${end}"))`),
  ]);
});
