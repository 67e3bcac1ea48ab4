/**
 * Ranks the lines that a failing run reached. A line's score is a weighted sum of its features. A softmax turns the
 * scores into probabilities, and a function has the sum of the probabilities of its lines.
 */
import { basename } from 'node:path';

import type { Failure } from '#harness/verdict/verdict';
import type { Part } from '#kit/parts';

import type { SwitchEffect } from './evidence';
import type { Probe } from './instrument';
import type { ProbedRun } from './probed-solution';
import type { Hits } from './recording';

/**
 * The weight of each feature of a probe. They maximize the likelihood of the mutated functions in the `tuning` half of
 * `typekv zoo --explanations`. Most features range from 0 to 1.
 */
const WEIGHTS = {
  /** The Ochiai coefficient: failing runs reach the probe, and passing runs do not. */
  ochiai: 2.2,
  /** The share of the failing runs that reach it. */
  inFailures: 3.2,
  /** The share of the failing runs that reach it in their last subject, which began with a fresh state. */
  inLastSubject: 3.4,
  /** It is hit few checks before the failures. */
  recent: 1.8,
  /** Like `ochiai`, but each interval between two checks counts as a run. Relative to the best probe. */
  ochiaiOfChecks: 1.3,
  /** Few steps of all runs reach it. Logarithmic. */
  rare: 1.6,
  /** Its file belongs to the failing part, and not to another part in the same folder. */
  inPart: 2.6,
  /** Its function is in the stack of the failure. */
  inStack: 0.7,
  /** See `SwitchEffect`. Each effect includes the weaker ones. */
  helps: 1.6,
  cures: 1.1,
  curesAll: 2.3,
};

type Features = Record<keyof typeof WEIGHTS, number>;

export interface Evidence {
  readonly part: Part;
  readonly probes: readonly Probe[];
  /** The run of the failure that needs a guess, and its stack. */
  readonly failing: ProbedRun;
  readonly stack: Failure['stack'];
  readonly others: readonly ProbedRun[];
  readonly effects: ReadonlyMap<number, SwitchEffect>;
}

export interface Suspect {
  /** The id of the best probe in the function's best line. */
  readonly probe: number;
  /** The probability that the function has the bug. */
  readonly probability: number;
}

/** The ids of the probes that the failing run reached, the most suspicious first. */
export function rankProbes(evidence: Evidence): readonly number[] {
  return bestFirst([...probeFeatures(evidence)], ([, features]) => score(features)).map(([id]) => id);
}

/** The most suspicious function; `undefined` if the failing run reached no probe. */
export function mainSuspect(evidence: Evidence): Suspect | undefined {
  const features = probeFeatures(evidence);
  const ids = bestFirst([...features.keys()], (id) => score(features.get(id)!));
  const probe = (id: number): Probe => evidence.probes[id]!;
  const functions = groups(ids, (id) => `${probe(id).file} ${probe(id).by}`).map((inFunction) => {
    const lines = groups(inFunction, (id) => probe(id).line).map((inLine) => ({
      probe: inLine[0]!,
      odds: Math.exp(score(strongest(inLine.map((id) => features.get(id)!)))),
    }));
    const odds = sum(lines, (line) => line.odds);
    return { probe: bestFirst(lines, (line) => line.odds)[0]!.probe, odds };
  });
  const [best] = bestFirst(functions, ({ odds }) => odds);
  return best && { probe: best.probe, probability: best.odds / sum(functions, ({ odds }) => odds) };
}

function probeFeatures({ part, probes, failing, stack = [], others, effects }: Evidence): Map<number, Features> {
  const runs = [failing, ...others];
  const failed = runs.filter(({ outcome }) => outcome === 'failed');
  const [checkAges, subjectAges] = [ages(failed, 'lastCheck'), ages(failed, 'lastSubject')];
  const ochiai = (failures: number, all: number): number => failures / Math.sqrt(failed.length * all);
  const features = new Map<number, Features>();
  for (const id of failing.hits.keys()) {
    const { file, by } = probes[id]!;
    const total = (count: (hits: Hits) => number): number =>
      sum(runs, ({ hits }) => (hits.has(id) ? count(hits.get(id)!) : 0));
    const failures = failed.filter(({ hits }) => hits.has(id)).length;
    const effect = effects.get(id);
    features.set(id, {
      ochiai: ochiai(
        failures,
        total(() => 1),
      ),
      inFailures: failures / failed.length,
      inLastSubject: subjectAges(id).filter((age) => age === 0).length / failed.length,
      recent: sum(checkAges(id), (age) => 1 / (1 + age)) / failed.length,
      ochiaiOfChecks: ochiai(
        checkAges(id).filter((age) => age === 0).length,
        total(({ checks }) => checks),
      ),
      rare:
        1 +
        Math.log(
          ochiai(
            failures,
            total(({ steps }) => steps),
          ),
        ) /
          6,
      inPart: Number(part.files?.includes(basename(file)) ?? true),
      inStack: Number(by !== '' && stack.some(({ method }) => method === by)),
      helps: Number(effect !== undefined),
      cures: Number(effect === 'cures' || effect === 'curesAll'),
      curesAll: Number(effect === 'curesAll'),
    });
  }
  const best = Math.max(Number.MIN_VALUE, ...[...features.values()].map(({ ochiaiOfChecks }) => ochiaiOfChecks));
  for (const each of features.values()) each.ochiaiOfChecks /= best;
  return features;
}

/**
 * Returns a function that gives the age of a probe's last hit in each run that reaches it. The probes that were hit
 * last have the age 0, those before them 1, and so on.
 */
function ages(runs: readonly ProbedRun[], time: 'lastCheck' | 'lastSubject'): (probe: number) => number[] {
  const times = runs.map(({ hits }) => bestFirst([...new Set([...hits.values()].map((each) => each[time]))], Number));
  return (probe) => runs.flatMap(({ hits }, i) => (hits.has(probe) ? times[i]!.indexOf(hits.get(probe)![time]) : []));
}

const NAMES = Object.keys(WEIGHTS) as (keyof Features)[];

function score(features: Features): number {
  return sum(NAMES, (name) => WEIGHTS[name] * features[name]);
}

/** The features of a line: the highest value that one of its probes has. */
function strongest(probes: readonly Features[]): Features {
  return Object.fromEntries(NAMES.map((name) => [name, Math.max(...probes.map((each) => each[name]))])) as Features;
}

function sum<Item>(items: readonly Item[], value: (item: Item) => number): number {
  return items.reduce((total, item) => total + value(item), 0);
}

function bestFirst<Item>(items: readonly Item[], value: (item: Item) => number): Item[] {
  return [...items].sort((left, right) => value(right) - value(left));
}

function groups(ids: readonly number[], key: (id: number) => string | number): number[][] {
  const found = new Map<string | number, number[]>();
  for (const id of ids) found.set(key(id), [...(found.get(key(id)) ?? []), id]);
  return [...found.values()];
}
