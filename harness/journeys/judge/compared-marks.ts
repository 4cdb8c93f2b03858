/** Compares the marks of two harms. Their runs may have had other test data, and other versions of the service. */
import { grouped } from "../../core/grouped.ts";
import { FINEST_SECONDS } from "../../model/run/deadline.ts";
import { type Mark, ROUNDING } from "./harm-marks.ts";

type Marks = readonly Mark[];

/** If the test has drawn another amount, the wrong share of it may be larger by this factor. */
const SHARE_SLACK = 1.25;
/** The same extension may be longer by this factor on another day, because months differ in length. */
const TIME_SLACK = 31 / 28;

/** Whether `others` has each of `marks`, at most `times` smaller. */
export function isWithin(marks: Marks, others: Marks, times = 1): boolean {
  return beyond(marks, others, times).length === 0;
}

/** The sums of `marks` that `others` lacks, or has more than `times` smaller. */
export function beyond(marks: Marks, others: Marks, times = 1): Marks {
  const [own, theirs] = sumsOf(marks, others);
  const covers = (other: Mark, mark: Mark): boolean =>
    other.name === mark.name &&
    other.size * times >= mark.size &&
    coversAmount(other, mark, times) &&
    (mark.seconds ?? 0) <= (other.seconds ?? 0) * times * TIME_SLACK + FINEST_SECONDS;
  return own.filter((mark) => !theirs.some((other) => covers(other, mark)));
}

/**
 * Whether `marks` has some of each of `others`, and each amount in full if there are several. They may balance each
 * other, as a debit and a credit do, so less of one is more harm.
 */
export function hasAll(marks: Marks, others: Marks): boolean {
  const [own, theirs] = sumsOf(marks, others);
  const isAlone = theirs.filter(({ amount }) => amount !== undefined).length < 2;
  return theirs.every((other) =>
    own.some((mark) => mark.name === other.name && (isAlone || coversAmount(mark, other, 1))),
  );
}

/** A fixed fee keeps its total with other test data, and a doubled payment keeps its share. */
function coversAmount({ amount: larger }: Mark, { amount }: Mark, times: number): boolean {
  if (larger === undefined || amount === undefined) return amount === undefined;
  const scale = amount.step === larger.step ? 1 : Math.max(1, (SHARE_SLACK * amount.step) / larger.step);
  return amount.total <= larger.total * times * scale + ROUNDING;
}

/** Adds up the marks of each side that are about the same thing. Drops those of `others` in rows that only they write. */
function sumsOf(marks: Marks, others: Marks): readonly [Marks, Marks] {
  const [own, theirs] = [grouped(marks, ({ name }) => name), grouped(others, ({ name }) => name)];
  const ofOthers = others.filter((one) => !isGone(one, own.get(one.name)?.[0]));
  return [summed(marks, theirs), summed(ofOthers, own)];
}

function summed(marks: Marks, others: ReadonlyMap<string, Marks>): Marks {
  return [...grouped(marks, (one) => fullNameOf(one, others.get(one.name) ?? []))].map(([name, same]) => {
    const sumOf = (part: (mark: Mark) => number | undefined) => same.reduce((sum, one) => sum + (part(one) ?? 0), 0);
    const amount = {
      total: sumOf((one) => one.amount?.total),
      step: Math.max(...same.map((one) => one.amount?.step ?? 0)),
    };
    return {
      place: same[0].place,
      name,
      size: sumOf(({ size }) => size),
      seconds: sumOf(({ seconds }) => seconds),
      ...(amount.total > 0 && { amount }),
    };
  });
}

/** Adds which of the request's rows is wrong, and the wrong word, as far as those do not depend on the test's data. */
function fullNameOf(mark: Mark, others: Marks): string {
  const { name, word } = mark;
  const isSteady =
    word !== undefined && others.some((one) => one.word && (word.isState || one.word.expected === word.expected));
  return JSON.stringify([name, tellingCells(mark, others[0]), isSteady ? word.actual : ""]);
}

/**
 * The cells that tell a row from the other rows of its request, such as the side of a booking or the kind of a job. A
 * column counts only if one run has all values of the other, because the test may draw them.
 */
function tellingCells({ row }: Mark, other: Mark | undefined): readonly (readonly [string, string | null])[] {
  if (row === undefined || other?.row === undefined) return [];
  const telling = Object.entries(row.cells).filter(([column, value]) => {
    const own = valuesIn(row, column);
    const [fewer, more] = [own, valuesIn(other.row, column)].sort((one, two) => one.size - two.size) as [
      Values,
      Values,
    ];
    return own.has(value) && more.size > 1 && [...fewer].every((one) => more.has(one));
  });
  return telling.sort();
}

/** Whether the request of the other run does not make this row. */
function isGone(mark: Mark, other: Mark | undefined): boolean {
  return tellingCells(mark, other).some(([column, value]) => !valuesIn(other?.row, column).has(value));
}

type Values = ReadonlySet<string | null | undefined>;

function valuesIn(row: Mark["row"], column: string): Values {
  return new Set(row?.among.map((cells) => cells[column]));
}
