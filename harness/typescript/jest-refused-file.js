'use strict';
/** jest-resolver.js puts this module in the place of a refused file, because jest hides the errors of a resolver. */
throw new Error(
  'The imported file is not a TypeScript file, so a grade refuses it. The code in labs/ consists of .ts files: ' +
    'rename the file, or export its data from a .ts file.',
);
