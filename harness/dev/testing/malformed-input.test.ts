/** For any input bytes, our protocol parsers must return a result or report malformed input. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { openExchange } from "../../http/burst/exchange.ts";
import { DeliveryWatch } from "../../service/broker/delivery-watch.ts";
import { FrameSplitter, methodFrame } from "../../service/broker/frames.ts";
import type { DialectClass } from "../../service/store-proxy/dialect.ts";
import type { Wire } from "../../service/store-proxy/wire.ts";
import { MysqlDialect } from "../../service/stores/mysql/dialect.ts";
import { FULL_BYTES, PacketReader, packet } from "../../service/stores/mysql/packets.ts";
import { mysqlStatements } from "../../service/stores/mysql/statements.ts";
import { valuesOf } from "../../service/stores/mysql/table-shapes.ts";
import { decodedChange } from "../../service/stores/postgres/decoded-change.ts";
import { PostgresDialect } from "../../service/stores/postgres/dialect.ts";
import { message } from "../../service/stores/postgres/messages.ts";
import { plainValue } from "../../service/stores/postgres/plain-values.ts";
import { postgresStatements } from "../../service/stores/postgres/statements.ts";
import { RedisDialect } from "../../service/stores/redis/dialect.ts";
import { sqlText } from "../../service/stores/written-row.ts";
import { REQUEST } from "./raw-responses.ts";
import { isWhole, RawServer } from "./raw-server.ts";
import { ScriptedPostgres } from "./scripted-postgres.ts";

const RUNS = { seed: 1, numRuns: 500 };

function holds<Value>(sentence: string, values: fc.Arbitrary<Value>, check: (value: Value) => void): void {
  test(sentence, () => fc.assert(fc.property(values, check), RUNS));
}

/** A parser reports a malformed message with a `RangeError`. Any other error fails the test. */
function expectReadOrRefused(read: () => void): void {
  try {
    read();
  } catch (error) {
    expect(error).toBeInstanceOf(RangeError);
  }
}

const textOf = (...parts: string[]) => fc.string({ unit: fc.constantFrom(...parts), maxLength: 16 });
const noise = fc.uint8Array({ maxLength: 24 }).map((bytes) => Buffer.from(bytes));
const sql = textOf(
  ..."select |insert into |update |a|(|)|,|;|'|e'|\"|`|\\|$$|$a$|--|#|/*|*/|\n|\0|é|1|begin".split("|"),
);
const body = fc.oneof(
  noise,
  sql.map((text) => Buffer.from(text)),
);
const tricky = textOf("a", "'", '"', "]:", "[", " ", "\n", "\\", ".", ",", "{", "null", " new-tuple:");
const name = tricky.filter((text) => text !== "" && text.length < 64).map((text) => `"${text.replaceAll('"', '""')}"`);

const cell = fc.record({
  column: fc.oneof(fc.constant("id"), name),
  type: fc.oneof(
    fc.constantFrom("character varying", "text[]", "app.mood"),
    name,
    name.map((one) => `${one}.${one}[]`),
  ),
  text: fc.option(tricky),
});
const printed = (cells: readonly { column: string; type: string; text: string | null }[]): string =>
  cells.map(({ column, type, text }) => ` ${column}[${type}]:${text === null ? "null" : sqlText(text)}`).join("");
const row = fc.array(cell, { maxLength: 3 });

holds("a change of PostgreSQL is read as it was written", fc.tuple(name, row, row), ([table, before, after]) => {
  const line = `table public.${table}: UPDATE: old-key:${printed(before)} new-tuple:${printed(after)}`;
  expect(decodedChange(line)).toEqual({ table: `public.${table}`, kind: "update", before, after });
});

holds(
  "a damaged change is read or refused, and never dropped",
  fc.tuple(row, fc.nat(), tricky),
  ([cells, at, text]) => {
    const line = `public.a: INSERT:${printed(cells)}`;
    const cut = at % line.length;
    let found: unknown;
    try {
      found = decodedChange(`table ${line.slice(0, cut)}${text.replaceAll(",", "")}${line.slice(cut + 1)}`)?.kind;
    } catch (error) {
      found = String(error);
    }
    expect(found).toMatch(/^insert$|cannot read$/);
  },
);

holds("an array of PostgreSQL keeps its elements", fc.array(fc.option(tricky)), (elements) => {
  const text = elements.map((one) => (one === null ? "NULL" : `"${one.replace(/["\\]/g, "\\$&")}"`)).join(",");
  expect(JSON.parse(plainValue(`{${text}}`, { isArray: true, isNumber: false, moneyScale: null }))).toEqual(elements);
});

const mysqlType = fc.constantFrom("bit(8)", "float", "uuid", "binary(4)", "json", "");
const mysqlValue = fc.oneof(noise, fc.jsonValue(), fc.double(), fc.bigInt(), fc.date());

holds("every value of MySQL becomes a text", fc.tuple(mysqlType, mysqlValue), ([type, value]) => {
  const shape = { name: "a", columns: {}, primaryKey: [], references: {} };
  const { one } = valuesOf({ one: value }, { shape, types: new Map([["one", type]]) });
  expect(one).toEqual(value === null ? null : expect.any(String));
});

holds("whatever follows a write, it stays a write", sql, (rest) => {
  const text = `delete from orders where ${rest}`;
  for (const first of [postgresStatements(text)[0]?.statement, mysqlStatements(text)[0]]) {
    expect(first?.touchesAll || first?.writes.includes("orders")).toBe(true);
  }
});

const STORES: readonly (readonly [string, DialectClass, fc.Arbitrary<Buffer>, login: readonly Buffer[]])[] = [
  [
    "PostgreSQL",
    PostgresDialect,
    fc.tuple(fc.constantFrom(..."QPBESHFdcXZCDKGs"), body).map(([type, bytes]) => message(type, bytes)),
    [message("Z", Buffer.from("I")), message("", Buffer.from([0, 3, 0, 0]))],
  ],
  [
    "MySQL",
    MysqlDialect,
    fc
      .tuple(fc.nat(1), fc.constantFrom(0, 1, 3, 0x16, 0x17, 0x1c, 0xfb, 0xfe, 0xff), body)
      .map(([sequence, code, bytes]) => packet(sequence, Buffer.concat([Buffer.of(code), bytes]))),
    [Buffer.concat([packet(0, Buffer.of(10)), packet(2, Buffer.of(0))]), packet(1, Buffer.alloc(4, 1))],
  ],
  [
    "Redis",
    RedisDialect,
    textOf(..."* $ % | > - + 0 1 -1 9 x \r\n \r\n *1\r\n $4\r\nexec\r\n multi\r\n".split(" ")).map((text) =>
      Buffer.from(text),
    ),
    [],
  ],
];

for (const [store, StoreDialect, messages, [greeting = Buffer.of(), login = Buffer.of()]] of STORES) {
  const sent = fc.tuple(fc.boolean(), fc.oneof({ arbitrary: messages, weight: 9 }, { arbitrary: noise, weight: 1 }));
  holds(`any messages of ${store} are read or refused`, fc.array(sent), (conversation) => {
    const nothing = (): void => undefined;
    const dialect = new StoreDialect({ toStore: nothing, toClient: nothing, loggedIn: nothing } as unknown as Wire);
    dialect.storeSent(greeting);
    expect([...dialect.clientSent(login)]).toEqual([]);
    expectReadOrRefused(() => {
      for (const [isClient, bytes] of conversation) {
        if (!isClient) dialect.storeSent(bytes);
        for (const command of isClient ? dialect.clientSent(bytes) : []) {
          command.split?.();
          command.pass();
        }
      }
    });
  });
}

const amqpMethod = fc
  .tuple(fc.constantFrom(20, 21, 60, 70, 71, 80, 120), noise, fc.constantFrom(1, 1, 2, 3, 9))
  .map(([method, bytes, type]) => methodFrame(1, Buffer.from([0, 60, 0, method, ...bytes])).fill(type, 0, 1));

holds("any frames of AMQP are read or refused", fc.array(fc.oneof(amqpMethod, amqpMethod, noise)), (chunks) => {
  const splitter = new FrameSplitter();
  const watch = new DeliveryWatch(
    () => "remove",
    () => undefined,
  );
  expectReadOrRefused(() => {
    for (const chunk of chunks) for (const frame of splitter.add(chunk)) watch.fromBroker(frame);
  });
});

test("a statement of MySQL that fills several packets is one command", () => {
  const bytes = Buffer.concat([packet(0, Buffer.alloc(FULL_BYTES)), packet(1, Buffer.of(7))]);
  const found = [...new PacketReader().read(bytes)].map((one) => [one.bytes.length, one.payload.at(-1), one.sequence]);
  expect(found).toEqual([[bytes.length, 7, 0]]);
});

test("the store proxy closes a connection that it cannot read, says so, and serves the next", async () => {
  const warnings: string[] = [];
  using _redirect = redirectWarnings((text) => warnings.push(text));
  // Use a unique name, because a process warns only once per name, and test files share processes.
  const name = crypto.randomUUID();
  await using postgres = await ScriptedPostgres.start(() => [], name);
  const client = await postgres.client();
  await new Promise((resolve) => client.on("close", resolve).write("Q\0\0\0\0"));
  expect(warnings).toEqual([expect.stringMatching(`to ${name} .* was not judged`)]);
  expect(postgres.proxy.hasLostSession).toBe(true);
  await postgres.client();
});

const head = fc.tuple(
  fc.constantFrom("HTTP/1.1 201 OK", "HTTP/1.0 204", "HTTP/1.1 101 X", "HTTP/1.1 103 X", "HTTP/1.1 000", "HTTP/9"),
  fc.subarray([
    "content-length: 2",
    "content-length: -1",
    "transfer-encoding: chunked",
    "content-encoding: gzip, br",
    "content-encoding: deflate",
    "connection: upgrade\r\nupgrade: x",
    "__proto__: é",
    " folded",
  ]),
  textOf("2\r\n", "0\r\n", "{}", "\r\n", "ffffffffffffffffff", "\0"),
);

test("whatever a server sends before it closes, the attempt has an outcome without a timeout", async () => {
  let response = "";
  await using server = await RawServer.start(({ socket, received }) => isWhole(received()) && socket.end(response));
  const kinds = new Set<string>();
  const property = fc.asyncProperty(fc.array(head, { maxLength: 2 }), async (parts) => {
    response = parts.map(([line, headers, rest]) => [line, ...headers, "", rest].join("\r\n")).join("");
    const exchange = openExchange(server.url, REQUEST, { barrier: "last-body-byte", timeoutMs: 30_000 });
    await exchange.atBarrier;
    exchange.release();
    const outcome = await exchange.outcome;
    kinds.add(outcome.kind);
    expect(outcome).not.toMatchObject({ reason: "timeout" });
  });
  await fc.assert(property, { ...RUNS, numRuns: 300 });
  expect([...kinds].sort()).toEqual(["indeterminate", "responded"]);
});
