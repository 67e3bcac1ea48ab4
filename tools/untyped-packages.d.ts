// What we use of packages that have no declarations, or none that fit.

declare module 'core-js/modules/*' {}

declare module 'core-js/configurator' {
  function configure(options: { usePolyfill: string[]; AsyncIteratorPrototype: object }): void;
  export = configure;
}

declare module 'jest-light-runner' {
  import type { Config, OnTestSuccess } from 'jest-runner';

  export default class LightRunner {
    constructor(globalConfig: Config.GlobalConfig);
    runTests(
      tests: { path: string; context: { config: Config.ProjectConfig } }[],
      watcher: undefined,
      onStart: () => Promise<void>,
      onResult: (test: unknown, result: Parameters<OnTestSuccess>[1]) => void,
      onFailure: (test: unknown, error: Partial<Error> | undefined) => void,
    ): Promise<void>;
  }
}
