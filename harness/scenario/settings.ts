/**
 * Settings are the values that a scenario varies from seed to seed: options of the code under test, such as a timeout,
 * and traits of the workload, such as the length of its keys. Code that is right only for the usual value then fails.
 * Like faults, they are data of a run: a replay file has them, and shrinking sets them back to their defaults.
 */
import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

import type { Sizes } from './inputs';

export type SettingValue = number | boolean;

/**
 * Shrinking resets each setting on its own, so correct code must pass with every combination of defaults and drawn
 * values.
 */
export interface Setting<Value extends SettingValue = SettingValue> {
  /** Failures show the name, and replay files contain it, so it never changes. */
  readonly name: string;
  /** A text for the page of the part. A failure shows it up to its first full stop or colon. */
  readonly meaning: string;
  /** Replay files omit this value, so it never changes. */
  readonly default: Value;
  /** The values that seeds draw. List a value several times to make it more likely; the default may be among them. */
  readonly values: readonly Value[];
  /** Whether all rounds begin alike, so that any `values.length` draws in a row have each value. Default: false. */
  readonly isCyclic?: boolean;
  /**
   * Whether the setting is an amount of work, and `values` has only the largest one. Then one of the test's seeds has
   * that value, and one draws a small one on a logarithmic scale. Default: false.
   */
  readonly isLogarithmic?: boolean;
}

/** The settings of a run that differ from their defaults, by name. */
export type SettingValues = Readonly<Record<string, SettingValue>>;

interface WithSettings {
  readonly id: string;
  readonly settings?: readonly Setting[];
  /** The number of consecutive seeds that a grade runs. Default: `DEFAULTS_PERIOD`. */
  readonly seeds?: number;
}

/** One seed in this many, beginning with seed 1, has the defaults of all settings. */
const DEFAULTS_PERIOD = 3;

/**
 * The settings of a seed. Consecutive seeds take turns through the values of a setting, so that a test with few seeds
 * misses none by chance. Each round begins at a random value, so the settings meet in all combinations.
 */
export function drawSettings(scenario: WithSettings, seed: number): SettingValues {
  if (seed % DEFAULTS_PERIOD === 1) return {};
  const turn = seed - Math.ceil(seed / DEFAULTS_PERIOD) - 1;
  const drawn: Record<string, SettingValue> = {};
  for (const setting of scenario.settings ?? []) {
    const value = setting.isLogarithmic ? drawAmount(scenario, setting, turn) : drawValue(scenario, setting, turn);
    if (value !== setting.default) drawn[setting.name] = value;
  }
  return drawn;
}

/** @param turn counts the seeds that do not have the defaults */
function drawValue({ id }: WithSettings, { name, values, isCyclic }: Setting, turn: number): SettingValue {
  const round = Math.floor(turn / values.length);
  const first = isCyclic ? 0 : new SeededChoices(round, id).choose(purpose(`setting: ${name}`), 0, 0, values.length);
  return values[(first + turn - round * values.length) % values.length]!;
}

/** The limit for the small amount of a grade. */
const SMALL_AMOUNT_MAX = 255;

/**
 * A grade has the largest amount once, whatever its first seed is. If it has enough seeds, one more has a small amount,
 * and the others have none. So their number and their luck change its time little.
 */
function drawAmount({ id, seeds = DEFAULTS_PERIOD }: WithSettings, { name, values }: Setting, turn: number): number {
  const largest = values[0] as number;
  const turnsPerGrade = Math.max(1, seeds - Math.ceil(seeds / DEFAULTS_PERIOD));
  if ((turn - 1) % turnsPerGrade === 0) return largest;
  // The first turn has none, because padding can also hide a bug of the cases that need another setting.
  if (turn % Math.max(4, turnsPerGrade) !== 2) return 0;
  const choices = new SeededChoices(turn + 1, id);
  const choose = (step: number, count: number): number => choices.choose(purpose(`setting: ${name}`), step, 0, count);
  const limit = Math.min(SMALL_AMOUNT_MAX, Math.ceil(largest / 4));
  // Draws the number of binary digits, and then the digits. Unlike `Math.exp`, this is the same on every machine.
  const lowest = 1 << choose(0, limit.toString(2).length);
  return Math.min(limit, lowest + choose(1, lowest));
}

/** A setting that differs from its default in a run. */
export interface ChangedSetting {
  readonly name: string;
  /** A short phrase: `the shortest election timeout, in ticks`. */
  readonly meaning: string;
  readonly value: SettingValue;
  readonly default: SettingValue;
}

/** @param sizes those of a shrunk run. No input is larger than they are, so an amount is shown as at most that large */
export function changedSettings(
  { settings = [] }: WithSettings,
  values: SettingValues = {},
  sizes: Sizes = {},
): ChangedSetting[] {
  const largest = Math.max(0, ...Object.values(sizes)) || Infinity;
  return settings.flatMap(({ name, meaning, default: usual, isLogarithmic }) => {
    const drawn = values[name] ?? usual;
    const value = isLogarithmic ? Math.min(largest, Number(drawn)) : drawn;
    return drawn === usual ? [] : [{ name, meaning: firstPhrase(meaning), value, default: usual }];
  });
}

function firstPhrase(text: string): string {
  const [phrase = ''] = text.replaceAll('`', '').split(/[.:](?: |$)/);
  return phrase.charAt(0).toLowerCase() + phrase.slice(1);
}
