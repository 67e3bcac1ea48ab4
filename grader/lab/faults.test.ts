import { KINDS, definitionOf } from '#harness/simulation/faults/kinds';

import { FAULTS } from './api';

// `FAULTS` cannot be computed from the definitions, because the public types must not import the simulator.
test('FAULTS lists exactly the kinds whose definitions have isInLabApi', () => {
  const offered = KINDS.filter((kind) => definitionOf(kind).isInLabApi);
  expect([...FAULTS].sort()).toEqual(offered.sort());
});
