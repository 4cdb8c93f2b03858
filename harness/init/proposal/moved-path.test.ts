import { expect, test } from "vitest";
import { movedPath } from "./moved-path.ts";

function moved(written: string, status: number, location: string, base = ""): string | undefined {
  const answer = { kind: "responded", status, headers: { location }, body: { text: "", bytes: 0 } } as const;
  return movedPath(written, { path: written.replace("${id}", "7"), answer }, new URL(`http://127.0.0.1:3000${base}`));
}

test.each([
  ["/orders", 307, "/orders/", "/orders/"],
  ["/orders/", 308, "http://127.0.0.1:3000/orders", "/orders"],
  ["/orders?full=1", 308, "/v2/orders?full=1", "/v2/orders?full=1"],
  ["/carts/${id}/pay", 307, "/carts/7/pay/", "/carts/${id}/pay/"],
  ["/carts/${id}/pay", 307, "/v2/carts/7/pay", undefined],
  ["/orders", 302, "/orders/", undefined],
  ["/orders", 307, "/orders", undefined],
  ["/orders", 307, "/orders/41", undefined],
  ["/orders", 307, "/login", undefined],
  ["/orders", 307, "http://127.0.0.1:3001/orders/", undefined],
  ["/orders", 307, "//other.invalid/orders/", undefined],
  ["/orders", 307, "http://", undefined],
])("%s with a %i to %s moves to %s", (written, status, location, path) => {
  expect(moved(written, status, location)).toBe(path);
});

test("a moved path stays below the base path, and is written without it", () => {
  expect(moved("/orders", 308, "/shop/v2/orders", "/shop")).toBe("/v2/orders");
  expect(moved("/orders", 308, "/other/orders", "/shop")).toBeUndefined();
});
