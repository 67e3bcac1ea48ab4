import { testRule } from './rule-tester';

testRule('no-literal-spread', {
  valid: ['use({ ...other, a });', 'use({ ...(isKnown && { a }) });', 'use({ ...(isKnown ? { a } : {}) });'],
  invalid: ['use({ ...{ a, b }, c });', 'use({ c, ...({ a }) });'].map((code) => ({
    code,
    errors: [{ message: /^Write these fields directly/ }],
  })),
});
