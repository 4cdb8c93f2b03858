/** A link is down. Its connections are closed, and new ones are refused. */
import type { StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";
import { faultyLink, healedOn } from "./network-fault.ts";

export const linkDown: Fault<StepOf<"link-down">> = {
  id: "link-down",

  async inject({ link }, surroundings) {
    const faulty = faultyLink(link, surroundings);
    return { heal: healedOn(faulty, await faulty.cut()) };
  },
};
