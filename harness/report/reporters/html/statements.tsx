/** Every statement of the two requests, in the order in which the store got them. */
import type { VNode } from "preact";
import type { Story } from "../../story.ts";
import { decisivePairOf } from "./decisive-pair.ts";
import { Scrollable } from "./scrollable.tsx";
import { resultText } from "./statement.ts";
import { letterOf } from "./words.ts";

/** Further statements are only in the history. */
const STEPS_MAX = 60;

export function Statements({ story }: { story: Story }): VNode {
  const { requests, steps } = story;
  const pair = decisivePairOf(story);
  const shown = steps.slice(0, STEPS_MAX);
  return (
    <details>
      <summary>{`What the store received, in order: ${steps.length} statements`}</summary>
      {pair !== null && <p class="soft">{`${pair.reason}. These two statements are marked.`}</p>}
      <Scrollable label={`Statements of ${story.violation}`}>
        <table class="steps">
          <thead>
            <tr>
              <th class="n">Step</th>
              {requests.map(({ id, replica }, index) => (
                <th key={id}>{`Request ${letterOf(index)}, replica ${replica}`}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {shown.map((step, number) => {
              const Text = step === pair?.read || step === pair?.write ? "mark" : "span";
              return (
                <tr key={`${step.at} ${step.request}`}>
                  <td class="n soft">{number + 1}</td>
                  {requests.map(({ id }) => (
                    <td key={id}>
                      {id === step.request && (
                        <>
                          <Text class="mono">{step.text}</Text>
                          <div class="soft">{resultText(step)}</div>
                        </>
                      )}
                    </td>
                  ))}
                </tr>
              );
            })}
          </tbody>
        </table>
      </Scrollable>
      {steps.length > STEPS_MAX && (
        <p class="soft">{`${steps.length - STEPS_MAX} more are in history.ndjson, as events of the type “statement”.`}</p>
      )}
    </details>
  );
}
