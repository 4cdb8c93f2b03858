/** The page's CSS. Colours are variables, so that dark mode, forced colours, and print need to override only those. */
export const STYLE = `:root {
color-scheme: light dark;
--bg: #ffffff; --raised: #f5f6f8; --line: #dde1e6; --edge: #7d8792;
--ink: #15181c; --soft: #545d67;
--harm: #b3261e; --harm-tint: #fcedeb;
--work: #2b68a8; --work-tint: #e4edf7;
--fault: #855400; --fault-tint: #fcf2dc;
--held: #17694e;
--sans: Inter, system-ui, -apple-system, "Segoe UI", Roboto, "Liberation Sans", Arial, sans-serif;
--mono: ui-monospace, SFMono-Regular, "JetBrains Mono", Menlo, Consolas, "Liberation Mono", monospace;
}
@media (prefers-color-scheme: dark) {
:root {
--bg: #111316; --raised: #1a1d21; --line: #2d3238; --edge: #7c8691;
--ink: #e9ebee; --soft: #a5adb6;
--harm: #ff9384; --harm-tint: #361a17;
--work: #86b6ea; --work-tint: #192a3c;
--fault: #e3b25a; --fault-tint: #32270f;
--held: #74c9a8;
}
}
* { box-sizing: border-box; }
html { scroll-padding-top: 24px; }
body { margin: 0; background: var(--bg); color: var(--ink); font: 14px/20px var(--sans); -webkit-text-size-adjust: 100%; }
h1, h2, h3, p, ul, ol, dl, dd, figure, pre { margin: 0; padding: 0; }
ul, ol { list-style: none; }
h1 { font-size: 30px; line-height: 36px; font-weight: 650; letter-spacing: -0.018em; text-wrap: balance; display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 2; overflow: hidden; }
h2 { font-size: 18px; line-height: 24px; font-weight: 620; letter-spacing: -0.008em; }
h3 { font-size: 14px; line-height: 20px; font-weight: 620; }
a { color: inherit; text-decoration-color: var(--edge); text-underline-offset: 3px; }
a:hover { text-decoration-color: currentColor; }
:focus-visible { outline: 2px solid var(--work); outline-offset: 2px; border-radius: 2px; }
code, pre, .mono { font-family: var(--mono); font-size: 12.5px; line-height: 20px; font-variant-ligatures: none; }
.soft { color: var(--soft); }
.harm { color: var(--harm); }
.bar, main, footer { max-width: 1280px; margin: 0 auto; padding-inline: 40px; }
.top { border-bottom: 1px solid var(--line); }
.bar { display: flex; flex-wrap: wrap; align-items: center; gap: 4px 24px; min-height: 47px; }
.bar .name { font-weight: 620; max-width: 44ch; overflow: hidden; text-overflow: ellipsis; white-space: nowrap; }
h1, h2, p, dd, td { overflow-wrap: break-word; }
.bar .name span { font-weight: 400; color: var(--soft); }
.bar nav { margin-inline-start: auto; display: flex; flex-wrap: wrap; gap: 4px 20px; }
.bar nav a { color: var(--soft); text-decoration: none; }
.bar nav a:hover { color: var(--ink); text-decoration: underline; }
.verdict { font-weight: 620; display: inline-flex; align-items: center; gap: 7px; }
.verdict svg { width: 14px; height: 14px; display: block; fill: var(--held); }
.verdict path { fill: none; stroke: var(--bg); stroke-width: 1.8; }
.verdict.fail svg { fill: var(--harm); }
.verdict.inconclusive svg, .verdict.skip svg { fill: var(--fault); }
main > section { padding-block: 40px; border-top: 1px solid var(--line); }
main > section.first { border: 0; padding-block: 26px 28px; }
#known section { padding-block: 28px; }
section > h2 + p { color: var(--soft); max-width: 110ch; margin-top: 2px; }
/* What broke, beside what was promised. */
.head { display: grid; grid-template-columns: minmax(0, 1fr) fit-content(400px); gap: 20px 56px; align-items: start; }
.head p { font-size: 16px; line-height: 24px; color: var(--soft); margin-top: 6px; max-width: 74ch; text-wrap: pretty; }
.head p code { font-size: 14.5px; }
.head p strong { color: var(--ink); font-weight: 560; }
.count { display: grid; grid-template-columns: auto auto auto; gap: 6px 14px; align-items: center; padding-top: 8px; }
.count dt { color: var(--soft); }
.count dd { white-space: nowrap; }
.count svg { display: block; }
.count.plain { grid-template-columns: auto minmax(0, 1fr); }
.count.plain dd { white-space: normal; overflow-wrap: anywhere; }
/* The picture. */
figure { margin-top: 24px; position: relative; }
.pic { display: block; width: 100%; height: auto; overflow: visible; }
.pic text { font-family: var(--sans); font-size: 13px; fill: var(--ink); }
.pic .s { fill: var(--soft); font-size: 12px; }
.pic .b { font-weight: 620; }
.pic .h { fill: var(--harm); }
.pic .f { fill: var(--fault); }
.work { fill: var(--work-tint); stroke: var(--work); }
.tick { stroke: var(--work); stroke-width: 1.5; }
.effect { fill: var(--ink); stroke: var(--ink); }
.excess { fill: var(--harm); stroke: var(--harm); }
.ring { fill: none; stroke: var(--harm); stroke-width: 1.5; }
.end { fill: var(--harm); }
.thin { fill: none; stroke: var(--edge); }
.bolt { fill: var(--fault); }
.broken { fill: none; stroke: var(--fault); stroke-width: 1.5; }
.pic .halo { paint-order: stroke; stroke: var(--bg); stroke-width: 16px; stroke-linejoin: round; }
.pic code, samp { font: inherit; }
.narrow { display: none; }
/* The trace, beside its recipe and its repair. */
.explained { display: grid; grid-template-columns: minmax(0, 1.9fr) minmax(0, 1fr); gap: 24px 40px; margin-top: 20px; align-items: start; }
.explained.plain { grid-template-columns: minmax(0, 760px); }
.explained h2, .explained h3 { font-size: 14px; line-height: 20px; letter-spacing: 0; margin-bottom: 6px; display: flex; justify-content: space-between; gap: 12px; }
.explained figure { margin-top: 0; }
.explained figcaption { margin-top: 8px; font-size: 13px; }
.beside { display: grid; grid-template-columns: minmax(0, 1fr); gap: 18px; }
.beside p { color: var(--soft); margin-top: 6px; }
.recipe { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 4px 12px; }
.recipe dt { font-weight: 560; white-space: nowrap; }
.trace { border-block: 1px solid var(--line); padding-block: 4px; }
.trace details { margin-top: 0; }
.trace summary { width: auto; list-style: none; }
.trace summary .what { text-decoration: underline dotted; }
.row { display: grid; grid-template-columns: 28px auto 68px minmax(0, 1fr) 56px; column-gap: 8px; }
.row > :not(.bars) { padding-block: 1px; }
.number, .time { color: var(--soft); font-size: 12px; text-align: end; font-variant-numeric: tabular-nums; }
.by { font-weight: 620; font-size: 13px; overflow-wrap: anywhere; }
.what { overflow-wrap: anywhere; }
.what .text { font: 12.5px/18px var(--mono); }
.statement-row .what, .call-row .what, .missing-row .what, summary .what { padding-inline-start: 16px; }
.request-row .text, .response-row .text, .call-row .text { font-weight: 650; }
.result, .remark { color: var(--soft); font-size: 13px; }
.why, .remark { display: block; }
.why { color: var(--harm); font-weight: 620; }
.noted .remark { color: inherit; font-weight: 620; }
.noted .remark::before { content: "↑ "; }
.marked { background: var(--harm-tint); }
.missing-row { outline: 1px dashed var(--harm); outline-offset: -1px; }
.fault-row { background: var(--fault-tint); color: var(--fault); }
.fault-row .text { font: inherit; }
.bars { display: flex; gap: 4px; }
.bars i { position: relative; width: 11px; }
.bars .begins::before, .bars .runs::before, .bars .ends::before { content: ""; position: absolute; inset: 0; background: var(--work-tint); border: solid var(--work); border-width: 0 1px; }
.bars .begins::before { top: 4px; border-top-width: 1px; border-radius: 6px 6px 0 0; }
.bars .ends::before { height: 18px; border-bottom-width: 1px; border-radius: 0 0 6px 6px; }
.bars .acts::after { content: ""; position: absolute; top: 8px; left: 3px; width: 5px; height: 5px; border-radius: 50%; background: var(--work); }
.marked .acts::after { top: 6px; left: 1px; width: 9px; height: 9px; background: var(--harm); }
.log { margin-top: 6px; }
/* What to do next. */
.next { display: grid; grid-template-columns: minmax(0, 1fr) minmax(0, 1.3fr); gap: 24px 40px; margin-top: 24px; }
.next table { margin-top: 4px; }
.next td { padding-block: 5px; }
.held { color: var(--held); }
.next h2, .next h3 { font-size: 14px; line-height: 20px; letter-spacing: 0; display: flex; justify-content: space-between; gap: 12px; }
.next p { color: var(--soft); text-wrap: pretty; }
.next h2 + pre, .next h3 + pre, .next pre + p { margin-top: 6px; }
table.small { width: auto; }
caption { text-align: start; color: var(--soft); font-size: 12px; padding-top: 12px; }
td.n, th.n { text-align: end; }
.nowrap { white-space: nowrap; }
h1.route { font-size: 24px; line-height: 30px; -webkit-line-clamp: 6; }
#routes th, #routes td, #keys th, #keys td { padding-block: 3px; }
#routes tbody th { min-width: 150px; overflow-wrap: anywhere; }
#routes tr > th:first-child { position: sticky; left: 0; z-index: 1; background: var(--bg); padding-inline-end: 8px; }
#routes tr { scroll-margin-top: 30vh; }
#routes .cell { width: 6%; padding: 0 4px; text-align: center; white-space: nowrap; }
#routes .cell + :not(.cell) { padding-inline-start: 16px; }
#routes .cell a { display: block; position: relative; min-width: 32px; padding-block: 3px; text-decoration: none; }
#routes .cell a:hover { background: var(--work-tint); }
#routes sup { color: var(--soft); font-size: 11px; line-height: 0; margin-inline-start: 2px; }
#routes .cell sup { position: absolute; top: 9px; }
#routes .trials:not(:target) { display: none; }
#routes .trials { background: var(--raised); }
.trials div { position: sticky; left: 0; max-width: calc(100vw - 48px); padding: 8px 12px; overflow-wrap: anywhere; }
.trials details { margin-top: 6px; }
.trials ul { margin: 0 0 0 20px; }
.trials li { margin-top: 4px; }
.scorecard b { color: var(--fault); }
.scorecard b.pass { color: var(--held); }
.scorecard b.fail { color: var(--harm); }
.scorecard b.impossible { color: var(--soft); }
.legend { display: flex; flex-wrap: wrap; gap: 0 20px; margin-top: 8px; color: var(--soft); }
.footnotes { list-style: decimal; margin-top: 8px; padding-inline-start: 24px; overflow-wrap: anywhere; }
#keys { margin-top: 24px; }
#keys td { overflow-wrap: anywhere; }
#fit { margin-block: 4px 16px; }
#fit th, #fit td { padding-block: 4px; }
#fit td { overflow-wrap: anywhere; }
div#proof { margin-bottom: 24px; }
#tested { margin-bottom: 28px; }
#tested h2 { font-size: 18px; line-height: 24px; }
.beside details > div { margin-top: 12px; }
#proof th, #proof td { padding-block: 5px; }
#proof th { overflow-wrap: anywhere; }
#proof .heading th { color: var(--soft); font-size: 12px; border-bottom-color: var(--edge); }
#proof .passes, #proof .untried { color: var(--fault); font-weight: 620; }
#proof .excused { color: var(--soft); }
td.fail { color: var(--harm); }
.after { margin-top: 14px; }
#checked > div { margin-top: 20px; }
.lead { font-size: 16px; line-height: 24px; color: var(--soft); margin-top: 6px; }
#questions > li + li { margin-top: 16px; }
.reasons { margin-top: 16px; padding: 10px 14px; background: var(--fault-tint); border-radius: 4px; }
.facts { margin-top: 8px; }
.facts li { padding-block: 5px; border-bottom: 1px solid var(--line); overflow-wrap: anywhere; }
pre { white-space: pre-wrap; overflow-wrap: anywhere; }
.code { background: var(--raised); padding: 6px 10px; border-radius: 4px; }
.source { margin-bottom: 16px; color: var(--soft); }
.source strong { color: var(--ink); }
.code .soft { font-style: normal; }
h2 button { align-self: start; }
button { font: 500 12px/18px var(--sans); color: var(--ink); background: var(--bg); border: 1px solid var(--edge); border-radius: 4px; padding: 0 8px; cursor: pointer; min-height: 20px; white-space: nowrap; }
button:hover { background: var(--raised); }
.rest { display: flex; flex-wrap: wrap; justify-content: space-between; gap: 4px 32px; margin-top: 20px; padding-top: 12px; border-top: 1px solid var(--line); }
.rest strong { font-weight: 620; }
/* Tables. */
table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
th, td { text-align: start; vertical-align: baseline; padding: 7px 20px 7px 0; border-bottom: 1px solid var(--line); font-weight: 400; }
thead th { color: var(--soft); font-size: 12px; line-height: 16px; border-bottom-color: var(--edge); }
td:last-child, th:last-child { padding-inline-end: 0; }
.wide { overflow-x: auto; margin-top: 14px; }
.wide table:not(.small) { min-width: 660px; }
tr:target, article:target, li:target { background: var(--work-tint); }
mark { background: none; color: inherit; font-weight: 650; text-decoration: underline 2px var(--harm); text-underline-offset: 3px; }
details { margin-top: 14px; }
summary { cursor: pointer; color: var(--soft); width: fit-content; }
summary:hover { color: var(--ink); }
details[open] > summary { color: var(--ink); }
/* Requests, side by side. */
.two { display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: 24px 40px; margin-top: 16px; }
.two pre { margin-top: 6px; }
footer { color: var(--soft); padding-block: 20px 48px; border-top: 1px solid var(--line); }
footer dl { display: grid; grid-template-columns: auto minmax(0, 1fr); gap: 2px 20px; }
footer dd { overflow-wrap: anywhere; }
[hidden] { display: none !important; }
@media (max-width: 1040px) {
.wide-pic { display: none !important; }
.narrow { display: block; max-width: 460px; }
.explained { grid-template-columns: minmax(0, 1fr); }
.next { grid-template-columns: minmax(0, 1fr); }
.head { grid-template-columns: minmax(0, 1fr); }
}
@media (max-width: 760px) {
.bar, main, footer { padding-inline: 20px; }
.bar { padding-block: 10px; }
.bar nav { margin-inline-start: 0; gap: 4px 16px; }
h1 { font-size: 25px; line-height: 30px; }
.head p { font-size: 15px; line-height: 22px; }
.head { gap: 10px; }
.two { grid-template-columns: minmax(0, 1fr); }
.row { grid-template-columns: 20px auto 44px minmax(0, 1fr); column-gap: 6px; }
.time { display: none; }
}
@media (prefers-reduced-motion: no-preference) { html { scroll-behavior: smooth; } }
@media (forced-colors: active) {
.work { fill: Canvas; stroke: CanvasText; } .effect { fill: CanvasText; }
.excess, .end { fill: Highlight; stroke: Highlight; } .ring { stroke: Highlight; } .bolt { fill: CanvasText; }
.pic text { fill: CanvasText; }
}
@media print {
:root { color-scheme: light; }
body { font-size: 9.5pt; line-height: 13pt; }
.bar, main, footer { max-width: none; padding-inline: 0; }
button, summary { display: none; }
details::details-content { content-visibility: visible; block-size: auto; }
main > section { break-inside: auto; padding-block: 16pt; }
.row, .next > div, tr, pre { break-inside: avoid; }
h2 { break-after: avoid; }
}
`;
