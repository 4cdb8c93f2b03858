/** The headline and the title of a failure of an action without a key. */

import type { ReportedViolation } from "../../report.ts";
import type { ReportedAction, Symptom } from "../../reported-action.ts";

interface Words {
  readonly headline: string;
  /** The text that follows the name of the invariant. */
  readonly title: string;
}

const REFUSAL: Words = {
  headline: "A refused request took effect",
  title: "There are more effects than the accepted requests make alone",
};

const WORDS: Readonly<Record<ReportedAction["kind"], Partial<Record<Symptom, Words>>>> = {
  once: {
    repeated: {
      headline: "A request about one object took effect twice",
      title: "The operation took effect more than once",
    },
    "refusal-took-effect": REFUSAL,
    "done-too-early": {
      headline: 'A duplicate was told "done", and the first request then failed',
      title: "The duplicate got the response of a finished request, but an effect is missing",
    },
    unfinished: {
      headline: "A request about one object lost its effect",
      title: "After a fault, the client got the response of a finished request, but an effect is missing",
    },
    "given-up": {
      headline: "After a fault, a request could not be finished",
      title: "No retry was accepted, and an effect is missing",
    },
    "wrong-end": {
      headline: "A repeated request left its object in a wrong state",
      title: "The object does not end as it does after one request",
    },
  },
  scheduled: {
    repeated: {
      headline: "Scheduled runs handled an item twice",
      title: "The runs have more effects than one clean run",
    },
    unfinished: {
      headline: "Scheduled runs left an item unfinished",
      title: "The items do not end as they do after one clean run",
    },
  },
  race: {
    "too-many-winners": {
      headline: "Too many competing requests were accepted",
      title: "The race has more winners than it may have",
    },
    "refusal-took-effect": REFUSAL,
    "wrong-end": {
      headline: "Competing requests ended as no sequence of them would",
      title: "The end state is not the one that the winners leave one after another",
    },
  },
};

/** Returns the headline and title for a failed action without a key, or undefined for any other violation. */
export function keylessWords({ action }: ReportedViolation): Words | undefined {
  return action?.symptom && WORDS[action.kind][action.symptom];
}
