import { expect, test } from "vitest";
import { pathOfPattern, routePath } from "./route-path.ts";

test.each([
  ["//api//orders/", "/api/orders"],
  ["/orders/:id(\\d+)?", "/orders/:id?"],
  ["/orders{/:id}", "/orders/:id?"],
  ["/files/:name{.:type}", "/files/:name"],
  ["/orders/:id{[0-9]{1,9}}/pay", "/orders/:id/pay"],
  ["orders/<int:pk>/pay/", "/orders/:pk/pay"],
  ["/orders/{order-id}/{line:[0-9]{2}}", "/orders/:order_id/:line"],
  ["/orders/{id:int}", "/orders/:id"],
  ...["*", "*rest", "{*rest}", ":rest*", "(.*)", "<path:rest>", "{rest:path}", "{rest...}"].map((one) => [
    `/files/${one}`,
    "/files/*",
  ]),
])("the path %s becomes %s", (given, expected) => {
  expect(routePath(given)).toBe(expected);
});

test.each([
  ["^\\/legacy\\/(\\d+)\\/pay\\/?$", "/legacy/:id/pay"],
  ["^orders/(?P<pk>[^/.]+)/pay\\.json\\Z", "/orders/:pk/pay.json"],
  ["^items/(?P<slug>(\\w|-)+)/(?:(?P<page>\\d+)/)?$", "/items/:slug/:page?"],
  ["^(?:cart|basket)/\\d{4}/(?P<rest>.*)$", "/:id/:id/*"],
])("the pattern %s becomes %s", (given, expected) => {
  expect(routePath(pathOfPattern(given))).toBe(expected);
});
