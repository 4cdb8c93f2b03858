import { expect, test } from "vitest";
import { resourceNameOf } from "./resource-name.ts";

test.each([
  ["/v2/notifications/sms", "sms"],
  ["/bulk-sms", "bulk sms"],
  ["/items", "item"],
])("a request to %s creates one %s", (path, name) => {
  expect(resourceNameOf(path)).toBe(name);
});
