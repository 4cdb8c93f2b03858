import { expect, test } from "vitest";
import { addressOf, atAddress, checksCertificate } from "./address.ts";

test.each([
  ["postgres://me@db.example:6000/shop", { host: "db.example", port: 6000 }],
  ["postgres://[::1]/shop", { host: "::1", port: 5432 }],
  ["postgres:///shop", { host: "localhost", port: 5432 }],
  ["postgres://elsewhere:1/shop?host=db.example&port=6000", { host: "db.example", port: 6000 }],
  ["postgres://me@localhost/shop?host=/run/postgresql", { path: "/run/postgresql/.s.PGSQL.5432" }],
  ["postgres://%2Frun%2Fpostgresql:6000/shop", { path: "/run/postgresql/.s.PGSQL.6000" }],
])("%s leads to %o", (url, address) => {
  expect(addressOf(url)).toEqual(address);
});

test("a URL at another address keeps everything but the address", () => {
  const url = "postgres://me:secret@localhost:1/shop?host=/run/postgresql&port=2&options=-c%20a%3D1";
  const moved = atAddress(url, "127.0.0.1", 7000);
  expect(moved).toBe("postgres://me:secret@127.0.0.1:7000/shop?options=-c%20a%3D1");
  expect(addressOf(moved)).toEqual({ host: "127.0.0.1", port: 7000 });
});

test.each([
  ["", undefined, false],
  ["?sslmode=disable", "require", false],
  ["?sslmode=no-verify", undefined, false],
  ["?sslmode=require", undefined, true],
  ["?ssl=true", undefined, true],
  ["", "require", true],
])("with the parameters '%s' and PGSSLMODE=%s, the client checks the certificate: %s", (query, mode, isChecked) => {
  expect(checksCertificate(`postgres://db.example/shop${query}`, mode)).toBe(isChecked);
});
