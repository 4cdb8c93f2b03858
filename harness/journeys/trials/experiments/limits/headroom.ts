/** Sends two requests one after the other on edited rows, and tells how many of them the service accepts. */

import { until } from "../../../../service/until.ts";
import { sequenceTrial } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import { changedRows } from "../../../play/state/checkpoint.ts";
import type { JourneyRoute } from "../../journey-route.ts";
import type { Headroom } from "./edge.ts";
import type { Offsets } from "./limit-probe.ts";
import { type Stored, type Two, writeEdit } from "./stored-probe.ts";

export const LATE_COMMIT = { waitMs: 400, lookEveryMs: 20 };

type Reply = "accepted" | "refused" | "error" | "unknown";

export async function storedHeadroom(
  route: JourneyRoute,
  stored: Stored,
  members: Two["members"],
  offsets: Offsets,
): Promise<Headroom> {
  const [first, second] = await repliesOf(route, stored, members, offsets);
  if (first === "unknown" || second === "unknown") return "unknown";
  if (first !== "accepted") return "none";
  if (second === "accepted") return "both";
  if (second === "error") {
    // The second request got a server error, which may be how this service refuses a request over the limit. To check,
    // edit the data so that even the first request is over the limit. If it gets a server error too, that is a refusal.
    const steps = Math.ceil(2 / stored.numbers.grain);
    const beyond = Object.fromEntries(Object.entries(offsets).map(([id, at]) => [id, at > 0 ? at + steps : at]));
    if ((await repliesOf(route, stored, [members[0]], beyond))[0] !== "error") return "none";
  }
  return (await repliesOf(route, stored, [members[1]], offsets))[0] === "accepted" ? "one" : "none";
}

async function repliesOf(route: JourneyRoute, stored: Stored, members: readonly string[], offsets: Offsets) {
  let replies: Reply[] = [];
  await route.plays.send(sequenceTrial("clean", members, stored.from), async (play) => {
    replies = (await writeEdit(route.target, stored.numbers, offsets)) ? [] : ["unknown"];
    for (const member of members)
      if ((replies.at(-1) ?? "accepted") === "accepted") replies.push(await replyOf(play, member, stored));
    await route.target.waits.settle(route.learnt.quietMs);
  });
  return replies;
}

/** Sends one request and classifies its result. A success that skips a usual write, such as a debit, is a refusal. */
async function replyOf(play: Play, member: string, { checked, members, numbers }: Stored): Promise<Reply> {
  const { target, learnt } = play.setting;
  const before = await target.state.checkpoint();
  const [response] = await play.send([member], 0);
  if (!response?.status) return "unknown";
  if (response.reading !== "success") return response.reading === "refusal" ? "refused" : "error";
  const usual = numbers.changes[member === members[0] ? "ours" : "theirs"].map(({ place }) => place);
  const places = checked.map(({ row }) => row.place).filter((place) => usual.includes(place));
  const hasMoved = async (): Promise<boolean> => {
    const rows = changedRows(before, await target.state.checkpoint());
    return places.every((place) => rows.some((row) => row.place === place));
  };
  if (await hasMoved()) return "accepted";
  await target.waits.drain(learnt.quietMs);
  await target.waits.settle(learnt.quietMs, target.polls.jobPeriodMs);
  return (await until(hasMoved, LATE_COMMIT.waitMs, LATE_COMMIT.lookEveryMs)) ? "accepted" : "refused";
}
