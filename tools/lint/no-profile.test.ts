import { testRule } from './rule-tester';

testRule('no-profile', {
  valid: [
    `import { SQL_CLIENT_OPTIONS } from '#cluster/profiles';`,
    `if (options.readsLocally) read(); // The production profile sets this option.`,
  ],
  invalid: [
    `if (config.profile) read();`,
    `if (kind === 'production') read();`,
    `if (kind !== 'course') read();`,
    `if (isProduction) read();`,
    `let kind: Profile;`,
    `start(productionConfig());`,
  ].map((code) => ({ code, errors: [{ message: /^Only a file named assemble-\*\.ts may know the profile/ }] })),
});
