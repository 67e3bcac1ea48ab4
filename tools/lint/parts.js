'use strict';
/** The imports between the framework in `grader/` and the parts in `grader/parts/`. */

/** @import { IForbiddenRuleType } from 'dependency-cruiser' */

const { files } = require('../../package.json');

const { OUTSIDE_THE_PRODUCT } = require('./areas');

const PARTS = '^grader/parts/';
const SHARED = `${PARTS}(common|scenarios)/`;

/** The paths that may leave the checkout, as regular expressions. See `grader/catalogue/public-files.ts`. */
const PUBLIC = files
  .filter((entry) => entry.startsWith('grader/parts/'))
  .map((entry) => `^${entry.replace(/\*\*$/, '').replaceAll('.', '[.]').replaceAll('*', '[^/]+')}`);

/** @type {IForbiddenRuleType[]} */
const partRules = [
  {
    name: 'framework-uses-only-the-catalogue',
    comment: 'The framework knows no part. Get what you need through grader/catalogue/.',
    severity: 'error',
    from: { path: '^grader/', pathNot: [PARTS, '^grader/catalogue/', ...OUTSIDE_THE_PRODUCT] },
    to: { path: SHARED },
  },
  {
    name: 'parts-are-loaded-by-name',
    comment: 'The catalogue loads a part with loadPartModule. Code that several parts use belongs in scenarios/.',
    severity: 'error',
    from: { pathNot: [`${PARTS}(?!common/|scenarios/)`, ...OUTSIDE_THE_PRODUCT] },
    to: { path: PARTS, pathNot: SHARED },
  },
  {
    name: 'private-files-stay-private',
    comment: 'A bundle would contain this file, although it must not leave the checkout.',
    severity: 'error',
    from: { path: PUBLIC, pathNot: OUTSIDE_THE_PRODUCT },
    to: { path: PARTS, pathNot: PUBLIC },
  },
];

module.exports = { partRules };
