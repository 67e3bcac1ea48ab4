/** The properties of the harness's own tests. */
type SelfTestProperty =
  | 'agreement'
  | 'assumption'
  | 'counting'
  | 'current reads'
  | 'majority durability'
  | 'monotonic sequence'
  | 'never both'
  | 'never three'
  | 'old versions'
  | 'nothing happens';

/**
 * Its keys are the properties that a run can violate. The `properties.ts` of each part in `grader/parts/` adds its
 * own, by declaration merging.
 */
export interface KnownProperties extends Record<SelfTestProperty, true> {}

/** Code that is type-checked without the grader's records, such as an instructor's test, may use any name. */
export type Property = keyof KnownProperties extends SelfTestProperty ? string : keyof KnownProperties;
