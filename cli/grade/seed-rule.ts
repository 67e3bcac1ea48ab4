import { readReplay } from '#grader/run/plan/replay-file';

/** The options that choose runs. A replay file decides first, then `--seed`. */
interface RunFlags {
  readonly replay?: string;
  readonly seed?: number;
}

/** The rule for `--seed` or `--seed-base` with the value `seed`: see `OptionRule`. */
export function seedRule(seed: number | undefined, flags: RunFlags): string | false {
  const fixed = flags.replay === undefined ? flags.seed : readReplay(flags.replay).seed;
  const option = flags.replay === undefined ? '--seed' : '--replay';
  return fixed !== undefined && fixed !== seed && `with ${option}, which runs the seed ${fixed}`;
}
