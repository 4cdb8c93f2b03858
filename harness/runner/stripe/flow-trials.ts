/** The trials of one flow: its messages in their order, in other orders, twice, at once, early, and late. */
import type { StoreProxy } from "../../store-proxy/store-proxy.ts";
import type { Member } from "../related/group.ts";
import type { Trial } from "../related/trial.ts";
import { mayRace } from "./facts.ts";
import type { FlowPlayer } from "./flow-player.ts";
import { holdingCommit } from "./held-commit.ts";

/** How many commits of one request are held, each in a trial of its own. */
const COMMITS_MAX = 4;

export interface Setting {
  readonly player: FlowPlayer;
  /** The messages that do something, in their clean order. */
  readonly members: readonly Member[];
  /** What any event writes, whatever its type. */
  readonly inboxes: ReadonlySet<string>;
  /** That of the first replica. Undefined: no commit can be held. */
  readonly proxy: StoreProxy | undefined;
  readonly rounds: number;
}

export async function playTrials(setting: Setting): Promise<void> {
  const { player, members } = setting;
  await player.play("clean", "the setup alone", async () => undefined);
  for (let count = 0; count <= members.length; count += 1) await inTurn(player, "clean", members.slice(0, count));
  for (const order of otherOrders(members)) await inTurn(player, "order", order);
  if (members.length > 0) await inTurn(player, "repeat", [...members, ...members.toReversed()]);
  await inTurn(player, "clean", members);
  await playEarly(setting);
  await playRaces(setting);
  for (let late = 0; late < player.first.setupEvents; late += 1) await playLate(setting, late);
  await inTurn(player, "clean", members);
}

export function inTurn(
  player: FlowPlayer,
  kind: "clean" | "order" | "repeat",
  members: readonly Member[],
): Promise<void> {
  return player.play(kind, wordsOf([player.flow.request, ...members]), async (trial) => {
    if (await player.begin(trial)) await player.send(trial, members);
  });
}

/** Backwards, and with each message first and last. */
function otherOrders(members: readonly Member[]): readonly (readonly Member[])[] {
  const moved = members.flatMap((one, index) => [
    [one, ...members.toSpliced(index, 1)],
    [...members.toSpliced(index, 1), one],
  ]);
  const orders = new Map([members, members.toReversed(), ...moved].map((order) => [wordsOf(order), order]));
  return [...orders.values()].slice(1);
}

/** The events of the operation's own calls come before a call returns, and before each later commit. */
async function playEarly(setting: Setting): Promise<void> {
  const { player, members, proxy } = setting;
  const { flow } = player;
  const echoes = members.filter((one) => player.first.echoes.includes(one));
  if (echoes.length === 0) return;
  await beforeCallReturns(player, members);
  for (let [number, commits] = [1, 1]; proxy !== undefined && number <= Math.min(commits, COMMITS_MAX); number += 1) {
    const words = `${flow.name} with ${namesOf(echoes)} before ${commitInWords(number)} that follows the call`;
    await player.play("early", words, async (trial) => {
      const early = new EarlyMessages(player, trial);
      const due = () => echoes.filter((one) => flow.messages.includes(one));
      const hold = { number, counts: () => due().length > 0, meanwhile: () => early.send(due()) };
      await early.around(members, async (send) => {
        commits = await holdingCommit(proxy, hold, send);
      });
      return commits >= number;
    });
  }
}

export function beforeCallReturns(player: FlowPlayer, members: readonly Member[]): Promise<void> {
  const { flow, first } = player;
  const echoes = members.filter((one) => first.echoes.includes(one));
  return player.play("early", `${flow.name} with ${namesOf(echoes)} before Stripe's response`, async (trial) => {
    const early = new EarlyMessages(player, trial);
    flow.onEvents = (made) => early.send(echoes.filter((one) => made.includes(one)));
    await early.around(members).finally(() => {
      flow.onEvents = null;
    });
  });
}

/** The messages that are sent while a part of the operation's request is held. */
class EarlyMessages {
  readonly #player: FlowPlayer;
  readonly #trial: Trial;
  readonly #sent: Member[] = [];
  readonly #ends: Promise<void>[] = [];

  constructor(player: FlowPlayer, trial: Trial) {
    this.#player = player;
    this.#trial = trial;
  }

  async send(members: readonly Member[]): Promise<void> {
    this.#sent.push(...members);
    if (members.length > 0) this.#ends.push((await this.#player.meanwhile(this.#trial, members)).ended);
  }

  /** Sends the request, and after it those of the members that were not early. */
  async around(members: readonly Member[], hold?: (send: () => Promise<void>) => Promise<void>): Promise<void> {
    const isAccepted = await this.#player.begin(this.#trial, hold);
    await Promise.all(this.#ends);
    const rest = members.filter((one) => !this.#sent.includes(one));
    if (isAccepted) await this.#player.send(this.#trial, rest);
  }
}

/** Two messages that write to one place, or one message twice. */
async function playRaces(setting: Setting): Promise<void> {
  const { player, members, inboxes, proxy, rounds } = setting;
  const placesOf = (one: Member) => [...(player.places.get(one) ?? [])].filter((place) => !inboxes.has(place));
  for (const [index, one] of members.entries()) {
    for (const other of members.slice(index).filter((some) => mayRace(one, some))) {
      const shared = placesOf(one).filter((place) => placesOf(other).includes(place));
      if (shared.length === 0 && player.places.size > 0 && one !== other) continue;
      // A held commit finds a race for certain. A burst also finds one inside a process.
      for (let round = 0; round < (proxy === undefined ? 2 * rounds : 1); round += 1) {
        const words = one === other ? `${one.name} twice at once` : `${one.name} and ${other.name} at once`;
        await race(setting, [one, other], words, (trial) => player.sendAtOnce(trial, [one, other], round % 2 === 0));
      }
      await holdEachCommit(setting, [one, other], shared);
      if (one !== other) await holdEachCommit(setting, [other, one], shared);
    }
  }
}

type Pair = readonly [Member, Member];

async function holdEachCommit(setting: Setting, pair: Pair, shared: readonly string[]): Promise<void> {
  const { player, proxy } = setting;
  const [held, other] = pair;
  // A duplicate that passes the first commit of its twin has found the race.
  const [most, name] = held === other ? [1, "its duplicate"] : [COMMITS_MAX, other.name];
  const counts = (tables: readonly string[]): boolean =>
    held === other || tables.some((table) => table === "*" || shared.some((place) => isSameTable(place, table)));
  for (let [number, commits] = [1, 1]; proxy !== undefined && number <= Math.min(commits, most); number += 1) {
    await race(setting, pair, `${held.name} with ${name} before ${commitInWords(number)}`, async (trial) => {
      let ended: Promise<void> | undefined;
      const meanwhile = async (): Promise<void> => {
        ({ ended } = await player.meanwhile(trial, [other]));
      };
      commits = await holdingCommit(proxy, { number, counts, meanwhile }, () => player.send(trial, [held], 0));
      await (ended ?? player.send(trial, [other]));
    });
  }
}

/** Older messages come first, unless they could do the work of the pair. */
function race({ player, members }: Setting, pair: Pair, words: string, send: (trial: Trial) => Promise<unknown>) {
  const others = members.filter((one) => !pair.includes(one));
  const isWaiting = pair.some((one) => player.first.waiting.includes(one));
  const isOlder = (one: Member): boolean => pair.some((own) => members.indexOf(one) < members.indexOf(own));
  const before = others.filter((one) => isOlder(one) && (isWaiting || !pair.some((own) => mayRace(one, own))));
  const after = others.filter((one) => !before.includes(one));
  const all = [player.flow.request, ...before, { name: words }, ...after];
  return player.play("at-once", wordsOf(all), async (trial) => {
    if (!(await player.begin(trial))) return;
    await player.send(trial, before);
    await send(trial);
    await player.send(trial, after);
  });
}

/** An event of the setup comes after all others. The operation may refuse to run without it. */
function playLate({ player, members }: Setting, number: number): Promise<void> {
  const words = () => wordsOf([player.flow.request, ...members, ...player.flow.messages.slice(0, 1)]);
  return player.playWithout(number, words, async (trial) => {
    const [late] = player.flow.messages;
    if (late === undefined || !(await player.begin(trial))) return false;
    await player.send(trial, [...members, late]);
    return true;
  });
}

function isSameTable(place: string, table: string): boolean {
  const [one, other] = [place, table].map((name) => name.replace(/.*[.:]/, "").toLowerCase());
  return one === other;
}

function commitInWords(number: number): string {
  return `the ${["first", "second", "third", "fourth"][number - 1]} commit`;
}

function namesOf(members: readonly Member[]): string {
  return new Intl.ListFormat("en").format(members.map(({ name }) => name));
}

function wordsOf(members: readonly Pick<Member, "name">[]): string {
  return members.map(({ name }) => name).join(", then ");
}
