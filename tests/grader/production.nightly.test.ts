/** Goal: the variations of labs 1 to 4 pass the production suite with seeds that no earlier night has tried. */
import { describeVariedProduction } from './production-oracle';
import { dayNumber } from './rotation';

const SEEDS_PER_NIGHT_MAX = 100;

const seedBase = Number(process.env['SEED_BASE'] ?? dayNumber(new Date()) * SEEDS_PER_NIGHT_MAX);
process.stdout.write(
  `To run the same seeds again: SEED_BASE=${seedBase} npm run test:nightly -- --testPathPatterns grader/production\n`,
);

describeVariedProduction(seedBase);
