import { expect, test } from "vitest";
import { epochMsOf, isDateOrTime, SIGNED_TIME, startsWithDate } from "./dates.ts";

test("a date counts with or without its time, but only at the start", () => {
  const dates = ["2024-02-29", "2024-02-29T10:00:00Z", "2024-02-29 10:00"];
  expect([...dates, "2024-02", "on 2024-02-29", "1709200800"].filter(startsWithDate)).toEqual(dates);
});

test("a Unix time counts from seconds down to nanoseconds, and other numbers do not", () => {
  const times = ["2024-02-29", "1709200800", "1709200800.5", "1709200800000", "1709200800000000000"];
  expect([...times, "17092008001", "9709200800", "ord_1709200800"].filter(isDateOrTime)).toEqual(times);
});

test("each form of one moment gives the same milliseconds", () => {
  const forms = ["2024-02-29T10:00:00.5Z", "2024-02-29 12:00:00+02", "1709200800", "1709200800999"];
  expect(new Set(forms.map(epochMsOf))).toEqual(new Set([1_709_200_800_000]));
});

test("the time of a signature tells seconds from milliseconds", () => {
  expect(SIGNED_TIME.exec("t=1709200800,v1=ab")?.slice()).toEqual(["1709200800", undefined]);
  expect(SIGNED_TIME.exec("t=1709200800123,v1=ab")?.slice()).toEqual(["1709200800123", "123"]);
});
