/** Tells what happened, for each promise and harm, in the words of the service. */
import type { ComponentChildren } from "preact";
import type { ReportedViolation } from "../../report.ts";
import type { Story, StoryRequest } from "../../story.ts";
import { changedFields, wasInterrupted } from "./clues.ts";
import { isCut, madeOf } from "./headline.ts";
import { jobDefectOf } from "./job-defects.ts";
import { nameOf, senderOf } from "./sender.tsx";
import { twice } from "./telling-twice.tsx";
import { answerText, capitalized, durationText } from "./words.ts";

/** Null: the violation's own sentence says it best. */
export function tellingOf(violation: ReportedViolation, story: Story): ComponentChildren | null {
  const { thing, requests, likeness } = story;
  const [first] = requests;
  const last = requests.at(-1);
  if (first === undefined || last === undefined || jobDefectOf(violation) !== undefined) return null;
  if (likeness !== null) return ofOtherKey(story, last);
  switch (violation.invariant) {
    case "at-most-one-effect":
    case "consumed-once":
      return twice(story, first);
    case "one-downstream-operation":
    case "no-blind-reexecution":
      return ofProcessor(story, first);
    case "atomic-record-and-effect":
      return /no effect/.test(violation.message) ? null : (
        <>
          {senderOf(last, story)} {nameOf(last)} was answered {answerText(last)}, and the {thing} exists. In the
          database <strong>its key has {violation.actual === "no record" ? "no record" : "no completed record"}</strong>
          , so a retry can be carried out again.
        </>
      );
    case "replay-is-identical":
      return ofOtherAnswer(violation, story);
    case "original-survives-rejection":
      return (
        <>
          Request A was answered {answerText(first)}. Another request with the same key was refused. Since then{" "}
          <strong>a retry of A gets {answerText(last)}</strong>, and the customer cannot learn of the {thing}.
        </>
      );
    case "no-replay-across-mismatch":
      return violation.harm === undefined ? null : ofChange(first, last);
    case "duplicates-cause-no-server-error":
      return first.isInvalid ? (
        <>
          The requests were invalid, and should have been refused. They came at the same time with one key, and{" "}
          <strong>got {answerText(last)}</strong>.
        </>
      ) : null;
    case "totals-count-once":
      return violation.harm === "lost" ? null : (
        <>
          {senderOf(first, story)} {nameOf(first)} was repeated with the same key.{" "}
          <strong>The repetitions changed the total</strong>, although there is only one {thing}.
        </>
      );
    case "poison-does-not-block":
      return (
        <>
          Request A cannot be processed, and is delivered again and again. Meanwhile{" "}
          <strong>the message behind it is never acknowledged</strong>.
        </>
      );
  }
  if (violation.harm === "lost") return ofLost(story, first, last);
  return violation.harm === "stuck" || violation.harm === "fails-for-good"
    ? ofStuck(violation, story, first, last)
    : null;
}

function ofLost(story: Story, first: StoryRequest, last: StoryRequest): ComponentChildren {
  const { thing, isMessage } = story;
  const [who, what] = [senderOf(last, story), nameOf(last)];
  if (first.caller !== last.caller) {
    return (
      <>
        {who} {what} had the same key as {senderOf(first, story)}, and{" "}
        <strong>got the answer to {senderOf(first, story)} request</strong>. The {thing} that {capitalized(last.caller)}{" "}
        wanted does not exist.
      </>
    );
  }
  if (first.answer.status !== null && first.answer.status < 300 && first.body !== last.body) {
    return (
      <>
        {who} second {what} asked for something else with the same key. It was answered {answerText(last)}, but{" "}
        <strong>the second {thing} does not exist</strong>.
      </>
    );
  }
  const before = first === last ? null : `The first attempt got ${answerText(first)}. `;
  return (
    <>
      {before}
      {who} {what} was answered {answerText(last)}, but <strong>the {thing} is not in the database</strong>.{" "}
      {isMessage ? "The sender will not send it again." : `The customer believes that it was ${madeOf(thing)}.`}
    </>
  );
}

function ofStuck(
  { message }: ReportedViolation,
  story: Story,
  first: StoryRequest,
  last: StoryRequest,
): ComponentChildren {
  const { thing } = story;
  const after = durationText(last.invokedAt - first.invokedAt);
  const status = last.answer.status ?? 0;
  const isHeld = status === 409 && wasInterrupted(story);
  return (
    <>
      {isHeld ? "Request A was interrupted and kept the key. " : ""}
      {/new keys were served/.test(message) ? "Other requests are served again. " : ""}
      {capitalized(after)} after {senderOf(first, story)} first {nameOf(first)},{" "}
      <strong>the retry still gets {answerText(last)}</strong>. Meanwhile the customer can neither finish the {thing}{" "}
      nor know whether it was {madeOf(thing)}.
    </>
  );
}

function ofProcessor(story: Story, first: StoryRequest): ComponentChildren {
  const { thing, charges, calls } = story;
  const statuses = charges?.map(({ columns }) => columns["status"]) ?? [];
  const what = (
    <>
      {senderOf(first, story)} {nameOf(first)}
    </>
  );
  if (statuses.includes("declined")) {
    return (
      <>
        The payment processor declined {what}. The retry with the same key{" "}
        <strong>was sent to the processor again</strong>
        {statuses.includes("succeeded") ? ", and was charged" : ""}.
      </>
    );
  }
  if (statuses.length > 1) {
    return (
      <>
        {what} got {answerText(first)}. After the retry with the same key,{" "}
        <strong>the processor has {statuses.length} charges</strong>. This hits customers whose call to the processor
        fails late.
      </>
    );
  }
  return (
    <>
      The first call for {what} may have charged. The service <strong>called again without asking</strong> what had
      become of it.{" "}
      {calls?.some(({ result }) => result === "replayed")
        ? `Only because the processor recognised the call, there is one ${thing}.`
        : ""}
    </>
  );
}

/** Null: they differ somewhere in their bodies, and the violation says where. */
function ofOtherAnswer({ message, expected, actual }: ReportedViolation, story: Story): ComponentChildren | null {
  const [first, second] = story.requests;
  const [, header] = /differ in the header ([\w-]+)/.exec(message) ?? [];
  if (first === undefined || second === undefined) return null;
  const what = (
    <>
      {senderOf(first, story)} {nameOf(first)}
    </>
  );
  if (header !== undefined) {
    return (
      <>
        The answer to {what} had the header <code>{`${header}: ${expected}`}</code>.{" "}
        <strong>{/^no such/.test(actual) ? "The retry got no such header" : "The retry got another value"}</strong>, so
        a client that relies on it fails.
      </>
    );
  }
  if (!isCut(story)) return null;
  return (
    <>
      The answer to {what} had {first.answer.bytes} bytes. <strong>The retry got only the first</strong>{" "}
      <strong>{second.answer.bytes}</strong>, which a client cannot read.
    </>
  );
}

function ofOtherKey({ likeness, requests: [first] }: Story, last: StoryRequest): ComponentChildren {
  const difference = {
    case: "differs from the key of request A only in upper and lower case",
    suffix:
      (last.key ?? "").length > (first?.key ?? "").length
        ? "is the key of request A with more at its end"
        : "is the beginning of the key of request A",
    end: "differs from the key of request A only in its last character",
  };
  return (
    <>
      Request B has a key of its own, which {likeness === null ? "" : difference[likeness]}.{" "}
      <strong>It got {answerText(last)}</strong>, as if its key had been used before.
    </>
  );
}

function ofChange(first: StoryRequest, last: StoryRequest): ComponentChildren {
  const changed = changedFields(first, last) ?? [];
  const [field] = changed;
  const change =
    changed.length === 1 && field !== undefined ? (
      <>
        the {field.name} <code>{field.to}</code> instead of <code>{field.from}</code>
      </>
    ) : (
      "another body"
    );
  return (
    <>
      Request B had the same key as request A, but {change}. <strong>It got the answer to request A</strong>, and was
      not carried out.
    </>
  );
}
