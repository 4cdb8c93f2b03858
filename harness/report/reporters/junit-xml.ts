/** Suites of test cases in the XML of JUnit. */
import xmlbuilder, { type XMLElement } from "xmlbuilder";
import type { Report } from "../report.ts";

/** One test case. `text` is what a person needs to understand a failure. */
export interface Case {
  readonly name: string;
  readonly verdict: Report["verdict"];
  readonly message: string;
  readonly reasons: readonly string[];
  readonly text: string;
  readonly seconds: number;
}

export interface Suite {
  readonly name: string;
  readonly cases: (Case & { readonly className: string })[];
}

/**
 * The library escapes only the first `]]>` in a text. So each is replaced by this placeholder, and escaped at the end.
 */
const MARKED_END = "]]\ufdd0>";

export function junitXml(name: string, suites: readonly Suite[]): string {
  const root = xmlbuilder.create("testsuites", { encoding: "UTF-8", invalidCharReplacement: "" });
  root.att({ name, ...countsOf(suites.flatMap(({ cases }) => cases)) });
  for (const { name, cases } of suites) {
    const suite = root.ele("testsuite", { name, ...countsOf(cases) });
    for (const one of cases)
      addResult(suite.ele("testcase", { classname: one.className, name: one.name, time: one.seconds }), one);
  }
  return root.end({ pretty: true }).replaceAll(MARKED_END, "]]]]><![CDATA[>");
}

function countsOf(cases: readonly Case[]): Record<string, number> {
  const count = (verdict: Case["verdict"]): number => cases.filter((one) => one.verdict === verdict).length;
  return { tests: cases.length, failures: count("fail"), errors: count("inconclusive"), skipped: count("skip") };
}

function addResult(testCase: XMLElement, { verdict, message, reasons, text }: Case): void {
  const add = (name: string, content: string, attributes = {}): void => {
    const element = testCase.ele(name, attributes);
    if (content !== "") element.cdata(content.replaceAll("]]>", MARKED_END));
  };
  const reason = reasons.join("; ");
  switch (verdict) {
    case "pass":
      if (text !== "") add("system-out", text);
      break;
    case "fail":
      add("failure", text || message, message === "" ? {} : { message });
      break;
    case "inconclusive":
      add("error", reason, { message: reason || "inconclusive", type: "inconclusive" });
      break;
    case "skip":
      // Puts the reason in the element's text, because GitLab ignores its attributes.
      add("skipped", reason || "skipped");
  }
}
