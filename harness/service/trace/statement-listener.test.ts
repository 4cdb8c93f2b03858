import { expect, test } from "vitest";
import { readCommand } from "../stores/redis/command.ts";
import { described } from "./statement-listener.ts";

test.each([
  ["del sess:COHZBgSAXVrPo4ppEUBeJuQHL7vuZXQQ", "del sess:?"],
  ["del sess:COHZBg-AXVrPoppEU_eJuQHL-vuZXQQa", "del sess:?"],
  ["get session:k3jx9qpw0zmv81ncb4ty", "get session:?"],
  ["sadd uid:7:sessions aGVs+G8gV29y/GQhIQzX==", "sadd uid:?:sessions ?"],
  ["zremrangebyscore rate-limit-of-all-users-17 0 5", "zremrangebyscore rate-limit-of-all-users-? ? ?"],
  ["hincrby uid:7:notifications unreadTopicCount 1", "hincrby uid:?:notifications unreadTopicCount ?"],
])("a trace shows `%s` as `%s`", (command, shown) => {
  expect(described(readCommand(command.split(" ")), command, (text) => text).text).toBe(shown);
});
