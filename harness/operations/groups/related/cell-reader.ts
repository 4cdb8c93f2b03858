/** Normalises a table cell, so that it is equal for two objects in the same state and safe to store in a history. */
import { hash } from "node:crypto";
import { redacted } from "../../../model/target/secrets.ts";
import { startsWithDate } from "../../../model/text/dates.ts";
import { isSecretName } from "../../../model/text/secret-names.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { numberOf, timeOf } from "../../../service/stores/changes/cell-values.ts";
import { idsIn } from "../../../service/stores/changes/operation-names.ts";
import type { Stage } from "../../run/stage.ts";
import { valuesIn } from "./envelope.ts";

const HOUR_MS = 3_600_000;
/**
 * A number is read as a timestamp if it lies in this range around the current time, such as the end of a subscription.
 */
const TIME_RANGE_MS = { before: 24 * HOUR_MS, after: 800 * 24 * HOUR_MS };
/** Matches short texts that are safe to show, such as the status `past_due`. Other texts may be personal data. */
const PLAIN_WORD = /^[\w .:<>-]{0,32}$/;
/** The minimum length of a setup value that identifies an object. A shorter one can appear in a text by chance. */
const NAME_CHARACTERS_MIN = 8;

export interface Cell {
  readonly value: number | string;
  /** The original number, if it was hashed only because its column's name suggests a secret. */
  readonly hidden?: number;
  readonly isHours: boolean;
  readonly isMessageId: boolean;
  readonly isEnvelope: boolean;
  /** The cell holds business data: a number, an id of the object, or a value from a message. */
  readonly isSubstance: boolean;
}

export class CellReader {
  readonly #stage: Pick<Stage, "secrets" | "target">;
  readonly #nowMs: number;
  readonly #ids: readonly string[];
  readonly #names: readonly string[];
  readonly #envelope: ReadonlySet<string>;
  readonly #content: ReadonlySet<string>;

  /** `nowMs` is the time at which the group began. Timestamps in cells are read relative to it. */
  constructor(
    stage: Pick<Stage, "secrets" | "target">,
    trial: Pick<Trial, "marker" | "values" | "messages">,
    nowMs: number,
  ) {
    const { marker, values, messages } = trial;
    const ofMessages = messages.map(({ request }) => valuesIn(request.body));
    this.#stage = stage;
    this.#nowMs = nowMs;
    this.#ids = messages.flatMap(({ id }) => id ?? []);
    this.#names = [marker, ...Object.values(values).map(String)].filter(({ length }) => length >= NAME_CHARACTERS_MIN);
    this.#envelope = new Set(
      ofMessages.flatMap(({ envelope }) => envelope.flatMap((one) => [one, this.#instantOf(one)])),
    );
    this.#content = new Set(ofMessages.flatMap(({ content }) => content));
  }

  hasMessageId(text: string): boolean {
    return this.#ids.some((id) => text.includes(id));
  }

  /** Whether the text contains an event type. Stripe recommends identifying an event by its type and its object. */
  hasType(text: string): boolean {
    return [...this.#envelope].some((one) => /[a-z]{2}/i.test(one) && text.includes(one));
  }

  /** With `isName`, a number in this column is an id of a row, not a quantity. */
  read(column: string, text: string, isName = false): Cell {
    const isMessageId = this.hasMessageId(text);
    const isEnvelope = this.#envelope.has(text) || this.#envelope.has(this.#instantOf(text));
    const facts = { isHours: false, isMessageId, isEnvelope, isSubstance: false };
    const time = this.#timeOf(text);
    if (time !== null) {
      const hours = Math.round((time - this.#nowMs) / HOUR_MS);
      if (hours > 0) return { ...facts, value: hours, isHours: true };
      return { ...facts, value: hours === 0 ? "now" : new Date(time).toISOString().slice(0, 19) };
    }
    const number = isName ? null : numberOf(text);
    const isOfObject = isName || this.#content.has(text) || this.#names.some((name) => text.includes(name));
    const isSubstance = !isMessageId && !isEnvelope && (isOfObject || (number !== null && Math.abs(number) > 1));
    const isKnownSecret = redacted(text, this.#stage.secrets) !== text;
    const isPublic = !isKnownSecret && !isSecretName(column, false);
    if (number !== null && isPublic) return { ...facts, isSubstance, value: number };
    const masked = [...this.#ids, ...this.#names, ...idsIn(text)].reduce((all, id) => all.replaceAll(id, "<id>"), text);
    const isShown = isPublic && PLAIN_WORD.test(masked) && !this.#isPersonal(column);
    const value = isShown ? masked : `#${hash("sha256", masked).slice(0, 8)}`;
    return { ...facts, isSubstance, value, ...(number !== null && !isKnownSecret && { hidden: number }) };
  }

  /**
   * With `redact`, every column except a status counts as personal, because a redacted field may be stored under
   * another name.
   */
  #isPersonal(column: string): boolean {
    return this.#stage.target.file.redact !== undefined && !/status|state/i.test(column);
  }

  #timeOf(text: string): number | null {
    const number = text.length < 10 ? Number.NaN : Number(text);
    const isNear = (ms: number): boolean =>
      ms > this.#nowMs - TIME_RANGE_MS.before && ms < this.#nowMs + TIME_RANGE_MS.after;
    return timeOf(text, this.#nowMs) ?? [number * 1000, number].find(isNear) ?? null;
  }

  /** Converts a date to Unix seconds, so that both forms compare equal. */
  #instantOf(text: string): string {
    const ms = startsWithDate(text) ? Date.parse(text) : /^\d{13}$/.test(text) ? Number(text) : null;
    return ms === null ? text : String(Math.floor(ms / 1000));
  }
}
